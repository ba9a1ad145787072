#pragma once

// The type of a column: inferred from all its cells, then applied to each.

#include "formats/import/dotted_codes.hpp"
#include "formats/import/stored_columns.hpp"

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

/// First observe() every cell, then decide(), then append().
class column {
public:
  /// The decimal mark that the rest of the file suggests.
  enum class usual_mark : std::uint8_t {
    point, ///< as the delimiter or weak evidence suggests
    comma,
    shown_point, ///< by the numbers of another column
    shown_comma,
    both,
    unknown
  };

  column(std::string name, std::optional<column_type> given) : name_(std::move(name)), given_(given) {}

  /// `cell`: trimmed, and not empty.
  void observe(std::string_view cell, place where);
  /// Fails if the column can be read in two ways, which open_question() then asks. The column
  /// follows what is `stored`, and also fails if its cells contradict that.
  result<void> decide(usual_mark mark, std::vector<std::string>& warnings,
                      const stored_column* stored = nullptr);
  /// Appends the cell as a JSON value, or nothing if it is empty or marks a missing value. A cell of another
  /// type is appended as text, or refused if the type was given.
  result<void> append(std::string& out, std::string_view cell, place where) const;

  const std::string& name() const { return name_; }
  const question& open_question() const { return question_; }
  column_type type() const { return reading_.type; }
  bool is_text_by_option() const { return given_ == column_type::text; }
  std::uint64_t cells() const { return cells_; }
  /// Whether the numbers are versions or codes, which stay text and say nothing about other columns.
  /// `has_decimal_commas`: the delimiter or another column suggests them.
  bool has_codes(bool has_decimal_commas) const {
    return !given_ && (of(cell_kind::code).count > 0 || !dotted_.noun(name_, has_decimal_commas).empty());
  }
  /// Whether most cells are numbers that can be read with this decimal mark only.
  bool shows_decimal_point() const { return shows(cell_kind::point_number); }
  bool shows_decimal_comma() const { return shows(cell_kind::comma_number); }
  /// Also by a cell that can be neither a list, as 3,7 can, nor a code, as 4.123.581 can.
  bool surely_has_decimal_comma() const {
    return shows_decimal_comma() && lists_ + dotted_.grouped() < of(cell_kind::comma_number).count;
  }
  /// As in $9.99.
  bool has_amounts_with_points() const { return 2 * point_amounts_ > cells_; }
  /// The currency that all cells with a value have, or else an empty view.
  std::string_view currency() const;
  bool groups_by_commas() const { return shows_decimal_point() && of(cell_kind::point_number).has_two_marks; }
  bool has_only_numbers() const { return cells_ > 0 && numbers() == cells_; }
  bool has_mostly_numbers() const { return 2 * numbers() > cells_; }
  bool has_mostly_values() const { return 2 * (numbers() + dates()) > cells_; }
  bool has_only_dates() const { return cells_ > 0 && dates() == cells_; }

private:
  /// The cells of one kind.
  struct tally {
    std::uint64_t count = 0;
    bool has_two_marks = false; ///< in one of them: 1,234.5
    place first;
    std::string example;
  };
  using kinds = std::initializer_list<cell_kind>;

  const tally& of(cell_kind kind) const { return tallies_[static_cast<std::size_t>(kind)]; }
  std::uint64_t count(kinds some) const;
  std::uint64_t numbers() const;
  std::uint64_t dates() const;
  bool shows(cell_kind kind) const { return proves(kind) && 2 * numbers() > cells_; }
  /// Whether the numbers of this kind are more than typing mistakes among those like 1,234.
  bool proves(cell_kind kind) const;
  bool has_only_lists() const { return lists_ == of(cell_kind::comma_number).count; }
  /// Why numbers with commas are rather lists or codes; empty if they are not.
  std::string doubt_about_commas(usual_mark mark) const;
  void observe_amount(std::string_view cell);
  void observe_separators(std::string_view cell);
  /// `"1,5" in line 7`
  static std::string example(const tally& cells);
  error ambiguous(const std::string& why, std::vector<column_type> types);
  result<column_type> number_type(usual_mark mark, std::vector<std::string>& warnings);
  result<column_type> date_type();
  result<column_type> likely_type(usual_mark mark, std::vector<std::string>& warnings);
  /// The cells that are neither of this type nor missing.
  tally misfits(column_type type) const;
  std::string but_for(const tally& others) const;
  result<void> decide_by_cells(usual_mark mark, std::vector<std::string>& warnings);
  result<void> check_agreement(column_type stored);
  result<void> check_one_reading(const stored_column& stored, std::vector<std::string>& warnings);

  std::string name_;
  std::optional<column_type> given_;
  cell_reading reading_{.is_forced = given_.has_value()};
  question question_;
  std::uint64_t cells_ = 0;
  std::array<tally, cell_kind_count> tallies_;
  std::uint64_t lists_ = 0;           ///< cells of the kind comma_number that have only digits and commas
  std::uint64_t numbers_as_text_ = 0; ///< such as ="12"
  std::uint64_t longer_lists_ = 0;    ///< such as 1,2,3
  std::uint64_t point_amounts_ = 0;
  std::string unit_; ///< of the first amount
  std::uint64_t amounts_in_unit_ = 0;
  dotted_codes dotted_;
};

} // namespace troupe::importer
