#pragma once

// Finds what follows the records of a table: notes, or another table.

#include "formats/import/column.hpp"
#include "formats/import/row_looks.hpp"
#include "formats/import/table_layout.hpp"

namespace troupe::importer {

/// Is shown each row below the header, before the columns observe it.
class table_end {
public:
  /// With more, they are records.
  static constexpr std::size_t notes_max = 100;

  /// Both have to live as long.
  table_end(const table_layout& layout, const std::vector<column>& columns);

  void observe(const csv_rows& row);
  /// The line from which on all rows so far are notes, or 0.
  std::uint64_t notes_line() const { return notes_line_; }
  /// The header of a second table, once the row below it has confirmed it, or once it is wider than the
  /// first.
  const std::optional<row_look>& second_header() const { return second_header_; }

private:
  bool is_note(const csv_rows& row) const;
  bool heads_other_table(const row_look& names, const row_look& record) const;

  const table_layout& layout_;
  const std::vector<column>& columns_;
  std::size_t indent_ = 0;      ///< The columns before it have no names.
  std::size_t extent_ = 0;      ///< The columns from it on have none.
  std::size_t words_max_ = 0;   ///< in the first cell of a record
  bool keeps_doubtful_ = false; ///< Only a word such as "Source" begins the notes.
  bool has_record_ = false;
  bool has_marked_record_ = false; ///< A row that began like a note was followed by records.
  bool is_after_gap_ = false;      ///< Only titles have come since an empty row.
  std::uint64_t notes_line_ = 0;
  std::size_t notes_ = 0;
  std::optional<row_look> possible_header_;
  std::optional<row_look> second_header_;
};

} // namespace troupe::importer
