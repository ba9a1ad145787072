#pragma once

// The rows of a table that are records, and the signs of damage among them.

#include "formats/import/table_end.hpp"

namespace troupe::importer {

/// First survey() the rows, then read them any number of times: rewind(), next().
class table_rows {
public:
  /// `from` and `given` have to live as long.
  table_rows(files::text_reader& from, table_layout layout, const options& given)
      : from_(from), layout_(std::move(layout)), given_(given) {}
  table_rows(table_rows&&) = delete;

  /// Shows each record to `observe`, which tells it to the `columns`. If the rows turn out to have another
  /// dialect or to end with notes, it calls `reset`, and begins again. Refuses a table that may be damaged.
  result<void> survey(const std::vector<column>& columns, const std::function<result<void>()>& reset,
                      const std::function<void()>& observe);
  /// After survey(): adds the count of the records, and what is odd about them.
  void report(description& about) const;

  result<void> rewind();
  /// False at the end.
  result<bool> next();
  /// Valid until next().
  const csv_rows& row() const { return *rows_; }
  /// Of the record, from 1 on.
  std::uint64_t number() const { return records_; }
  const table_layout& layout() const { return layout_; }

private:
  /// What is wrong with rows, but no reason to refuse them.
  struct oddities {
    std::uint64_t short_rows = 0;
    std::uint64_t first_short_line = 0;
    std::uint64_t header_again_line = 0;
    std::uint64_t totals_line = 0; ///< of the last row
  };

  bool repeats_header() const;
  result<bool> next_row();
  result<void> check_width() const;
  result<void> check_quotes(const std::vector<column>& columns) const;
  error ask_for_table(const row_look& second) const;
  result<void> survey_once(const std::vector<column>& columns, const std::function<void()>& observe);

  files::text_reader& from_;
  table_layout layout_;
  const options& given_;
  std::optional<csv_rows> rows_;
  std::uint64_t records_ = 0;
  std::uint64_t notes_line_ = 0; ///< The records end before it, unless it is 0.
  bool blames_quotes_ = false;   ///< The survey has met quotation marks that swallow cells.
  oddities odd_;
};

} // namespace troupe::importer
