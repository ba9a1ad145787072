#pragma once

// The rows of a CSV file, parsed by libcsv, with the lines that they begin in.

#include "base/result.hpp"
#include "formats/files/text_reader.hpp"

#include <csv.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

struct csv_dialect {
  char delimiter = ',';
  bool quotes = true;       ///< false: a quotation mark is text, as in the TSV of databases
  char line_break = '\n';   ///< stands for one within a cell
  bool backslashes = false; ///< they escape quotation marks, line breaks and themselves, as MySQL writes
};

/// RFC 4180, and beyond it: spaces around cells are dropped, and a quotation mark inside a cell that does
/// not begin with one is text. Errors do not begin with the name of the file, unless they are the reader's.
class csv_rows {
public:
  /// More than a spreadsheet has.
  static constexpr std::size_t columns_max = 20'000;
  static constexpr std::size_t row_bytes_max = std::size_t{32} << 20;

  /// Reads on where `from` is, and ignores the lines before `first_line`. `from` has to live as long.
  csv_rows(files::text_reader& from, csv_dialect dialect, std::uint64_t first_line);
  ~csv_rows();
  csv_rows(const csv_rows&) = delete;
  csv_rows& operator=(const csv_rows&) = delete;

  /// Goes to the next row that has a cell with text. False at the end. Not to be called after an error.
  result<bool> next();

  std::size_t size() const { return ends_.size(); }
  /// Valid until next().
  std::string_view operator[](std::size_t cell) const {
    const auto begin = cell == 0 ? 0 : ends_[cell - 1];
    return std::string_view{text_}.substr(begin, ends_[cell] - begin);
  }
  std::uint64_t line() const { return line_; }
  /// Whether empty rows came before this one.
  bool follows_gap() const { return follows_gap_; }
  /// Whether a space follows each delimiter of the row, as in a sentence. False for a row with quotation
  /// marks.
  bool is_spaced() const;
  /// After an error or a refused row: the dialect in which the text so far would be read otherwise, if any.
  std::optional<csv_dialect> other_dialect() const;
  /// Whether the error was about quotation marks.
  bool broken_quotes() const { return broken_quotes_; }
  /// The byte that wrongly follows a closing quotation mark, if that was the error; else 0.
  char after_quote() const { return after_quote_; }

private:
  result<bool> read_row();
  result<void> parse_line(std::string_view line);
  std::string_view without_backslashes(std::string_view line);
  std::size_t feed(std::string_view text);

  files::text_reader& from_;
  std::uint64_t first_line_;
  csv_dialect dialect_;
  csv_parser parser_{};
  std::string text_;              ///< the cells, one after the other
  std::vector<std::size_t> ends_; ///< of each cell in text_
  std::string_view last_line_;    ///< of the row, as it is written
  std::string unescaped_;         ///< the line that without_backslashes() returns
  std::uint64_t line_ = 0;
  bool has_escaped_quote_ = false; ///< in one of the lines so far
  bool row_ended_ = false;
  bool follows_gap_ = false;
  bool broken_quotes_ = false;
  char after_quote_ = 0;
};

} // namespace troupe::importer
