#pragma once

// What the rows of a table look like, before its columns have types.

#include "formats/import/csv_rows.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace troupe::importer {

/// A placeholder, such as "tbd", stands for a value of any type. Years are apart from numbers, because they
/// are also names of columns.
enum class look : std::uint8_t { empty, missing, placeholder, word, year, date, number, boolean };

/// Whether the cell has another type than text.
inline bool is_typed(look cell) {
  return cell > look::word;
}

struct row_look {
  /// Of each text.
  static constexpr std::size_t text_bytes_max = 200;

  explicit row_look(const csv_rows& row);

  /// Returns look::empty behind the last cell.
  look operator[](std::size_t cell) const { return cell < cells.size() ? cells[cell] : look::empty; }
  bool has(look wanted) const { return std::ranges::find(cells, wanted) != cells.end(); }
  /// Whether it has no cell that a header would not have.
  bool could_be_names() const;
  /// The number of cells before the first one that has a text.
  std::size_t indent() const;
  /// The number of cells up to the last one that has a text.
  std::size_t extent() const;
  /// `line 7, which begins with "Ada",`
  std::string mention() const;

  std::uint64_t line = 0;
  std::vector<look> cells;
  std::vector<std::string> texts; ///< trimmed
  std::size_t filled = 0;
  std::size_t lines = 1;
  std::size_t words = 0;
  bool follows_gap = false;
  bool is_spaced = false; ///< as csv_rows::is_spaced() says
  bool is_comment = false;
  bool is_label = false; ///< "Exported:,2024-03-19"
};

} // namespace troupe::importer
