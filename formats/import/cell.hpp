#pragma once

// What a single cell can be, and how it becomes JSON once its column has decided.

#include "formats/import/fields.hpp"
#include "formats/import/lists.hpp"

namespace troupe::importer {

/// What a cell can be, seen alone.
enum class cell_kind : std::uint8_t {
  text,
  missing, ///< NA, null, - and the like
  boolean,
  no, ///< a boolean, but also Norway
  code,
  address,
  amount,       ///< $5 or 12%: a number only if the type is given, because that drops the unit
  number,       ///< 12
  point_number, ///< 1.5
  comma_number, ///< 1,5
  point_either, ///< 1.234
  comma_either, ///< 1,234
  date,         ///< 2024-04-03
  dmy_date,     ///< 13/04/2024
  mdy_date,     ///< 04/13/2024
  date_either,  ///< 03/04/2024
  dotted_date,  ///< 03.04.2024: the day comes first, unless other cells disagree
  short_date,   ///< 13/04/24
};
/// `cell`: trimmed, and not empty.
cell_kind kind_of(std::string_view cell);
bool is_number(cell_kind kind);
bool is_date(cell_kind kind);
inline constexpr std::size_t cell_kind_count = static_cast<std::size_t>(cell_kind::short_date) + 1;
/// Is like kind_of(), but with `type_given` it also takes amounts for numbers and knows years without a
/// century. It raises `fraction_digits` to those of the cell's seconds.
cell_kind classify(std::string_view cell, bool type_given, std::size_t& fraction_digits);
std::optional<cell_kind> kind_of_number(std::string_view cell);

/// All that a column decides about its cells.
struct cell_reading {
  column_type type = column_type::text;
  /// This converts as --type does: also 007, $5, the boolean 1 and the year 24.
  bool is_forced = false;
  std::size_t fraction_digits = 0; ///< Times get at least so many after their seconds.
  char separator = list_separators.back();

  /// Appends the cell as a JSON value, or nothing if it is empty or marks a missing value. Returns false if
  /// it has another type, and was appended as text.
  bool append(std::string& out, std::string_view cell) const;

  friend bool operator==(const cell_reading&, const cell_reading&) = default;
};

} // namespace troupe::importer
