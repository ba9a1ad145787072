#include "formats/import/table_rows.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

bool is_word_for_total(std::string_view cell) {
  if (cell.ends_with(':')) cell.remove_suffix(1);
  const std::array<std::string_view, 6> totals{"total", "totals", "grand total", "sum", "summe", "gesamt"};
  return std::ranges::any_of(totals, [cell](std::string_view word) { return same_name(cell, word); });
}

/// Returns the place of the first cell whose quotation marks enclose delimiters or line breaks, if nearly
/// each line of the row would have as many cells as the table without those marks.
/// `begins_with_digit`: so do the rows of the table, and a line that does not is none of them.
std::optional<std::size_t> swallowing_cell(const csv_rows& row, const table_layout& layout,
                                           bool begins_with_digit) {
  const char delimiter = layout.dialect.delimiter;
  const auto width = layout.names.size();
  const bool is_short = row.size() < width;
  std::optional<std::size_t> first;
  std::size_t cells = 0;
  std::size_t lines = 1;
  std::size_t fitting = 0;
  for (std::size_t i = 0; i < row.size(); ++i) {
    ++cells;
    const auto text = row[i];
    if (!is_short && text.find('\n') == std::string_view::npos) continue;
    for (std::size_t at = 0; at < text.size(); ++at) {
      const bool is_punctuation =
          delimiter != '\t' && !layout.is_spaced && text.substr(at + 1).starts_with(' ');
      const bool ends_cell = text[at] == delimiter && !is_punctuation;
      const bool ends_line = text[at] == '\n' && (at == 0 || text[at - 1] != '\n');
      if (!first && (ends_cell || ends_line)) first = i;
      cells += ends_cell ? 1 : 0;
      lines += ends_line ? 1 : 0;
      if (!ends_line) continue;
      const auto next = text.substr(at + 1, 1);
      const bool may_be_row = !begins_with_digit || next.find_first_not_of("0123456789-\n") == next.npos;
      if (std::exchange(cells, 1) == width && may_be_row) ++fitting;
    }
  }
  fitting += cells == width ? 1 : 0;
  return width > 1 && 4 * fitting >= 3 * lines ? first : std::nullopt;
}

} // namespace

/// As in files that were joined with cat.
bool table_rows::repeats_header() const {
  return std::ranges::any_of(layout_.header, [this](const header_row& header) {
    if (rows_->size() < 2 || rows_->size() != header.cells.size()) return false;
    for (std::size_t i = 0; i < rows_->size(); ++i)
      if (trimmed((*rows_)[i]) != header.cells[i]) return false;
    return true;
  });
}

result<void> table_rows::rewind() {
  if (auto rewound = from_.rewind(); !rewound) return rewound;
  rows_.emplace(from_, layout_.dialect, layout_.first_line);
  records_ = 0;
  for (std::size_t i = 0; i < layout_.header.size(); ++i)
    if (const auto header = rows_->next(); !header) return header.error();
  return {};
}

result<bool> table_rows::next_row() {
  for (;;) {
    if (auto more = rows_->next(); !more || !*more) return more;
    if (notes_line_ != 0 && rows_->line() >= notes_line_) return false;
    if (!repeats_header()) break;
    if (odd_.header_again_line == 0) odd_.header_again_line = rows_->line();
  }
  ++records_;
  return true;
}

result<void> table_rows::check_width() const {
  const auto& row = *rows_;
  const auto width = layout_.names.size();
  // Without quotation marks, the only sign of a line break in a cell is a short row.
  bool fits = layout_.dialect.quotes || row.size() >= width;
  for (auto i = width; i < row.size(); ++i)
    fits = fits && trimmed(row[i]).empty();
  if (fits) return {};
  const auto header = layout_.has_header ? "the header in " + to_string(place{layout_.first_line}) + " has "
                                         : std::string{"--columns names "};
  return refusal(to_string(place{row.line()}) + " has " + counted(row.size(), "cell") + ", but " + header +
                 std::to_string(width) + ". Put cells that contain " +
                 in_quotes({&layout_.dialect.delimiter, 1}) +
                 " in quotation marks, or name another --delimiter or --header-line");
}

result<bool> table_rows::next() {
  if (auto more = next_row(); !more || !*more) return more;
  if (auto fits = check_width(); !fits) return fits.error();
  return true;
}

result<void> table_rows::check_quotes(const std::vector<column>& columns) const {
  const auto& row = *rows_;
  if (!layout_.dialect.quotes || (from_.lines() == row.line() && row.size() >= columns.size())) return {};
  const auto cell = swallowing_cell(row, layout_, columns.front().has_mostly_numbers());
  if (!cell || *cell >= columns.size()) return {};
  const auto& name = columns[*cell].name();
  if (std::ranges::any_of(given_.types, [&](const type_option& one) { return same_name(one.column, name); }))
    return {};
  return refusal(
      to_string(place{row.line()}) + ", column " + in_quotes(name) +
      ": a quotation mark opens a cell that swallows " +
      (from_.lines() == row.line() ? "other cells" : "the rows up to " + to_string(place{from_.lines()})) +
      ". If the mark is text, put its cell in quotation marks and double it; if the cell is meant so, add " +
      type_flag(name, column_type::text));
}

error table_rows::ask_for_table(const row_look& second) const {
  const auto line = std::to_string(layout_.first_line);
  question open{second.mention() + " seems to be the header of a second table, and a file can have only one",
                {{"--header-line", std::to_string(second.line), "Import only the second table"}}};
  auto advice = "Save each in a file of its own, or add --header-line " + std::to_string(second.line) +
                " for the second";
  if (second.extent() <= layout_.names.size()) {
    open.choices.push_back({"--header-line", line, "All rows below line " + line + " are records"});
    advice += "; with --header-line " + line + " all rows are records of the first";
  }
  return ask(given_, open, advice);
}

result<void> table_rows::survey_once(const std::vector<column>& columns,
                                     const std::function<void()>& observe) {
  if (auto rewound = rewind(); !rewound) return rewound;
  odd_ = {};
  auto named = layout_.names.size();
  while (named > 0 && layout_.names[named - 1].empty())
    --named;
  table_end end{layout_, columns};
  const bool seeks_end = notes_line_ == 0;
  result<void> fits;
  for (;;) {
    const auto more = next_row();
    if (!more) return more.error();
    if (!*more) break;
    const auto& row = *rows_;
    auto whole = check_quotes(columns);
    blames_quotes_ = !whole;
    if (!whole) return whole;
    if (seeks_end) end.observe(row);
    if (end.second_header() && layout_.has_header && given_.header_line == 0)
      return ask_for_table(*end.second_header());
    // A note may have any number of delimiters.
    if (fits) fits = check_width();
    if (!fits && end.notes_line() == 0) return fits;
    observe();
    if (row.size() < named && odd_.short_rows++ == 0) odd_.first_short_line = row.line();
    const bool totals = is_word_for_total(row[0]) || (row.size() > 1 && is_word_for_total(row[1]));
    odd_.totals_line = totals ? row.line() : 0;
  }
  if (!seeks_end) return {};
  notes_line_ = end.notes_line();
  // A table whose other rows lack cells too leaves out the empty ones.
  if (notes_line_ == 0 && odd_.short_rows == 1 && odd_.first_short_line == from_.lines() &&
      from_.ends_within_line())
    return refusal(
        to_string(place{from_.lines()}) +
        " lacks cells and its line break, so the file seems to be cut off. If it is complete, end it "
        "with a line break");
  return {};
}

result<void> table_rows::survey(const std::vector<column>& columns,
                                const std::function<result<void>()>& reset,
                                const std::function<void()>& observe) {
  std::optional<error> first_error; // It is about the standard dialect, which the user is likeliest to know.
  for (;;) {
    if (auto fresh = reset(); !fresh) return fresh;
    const bool knew_notes = notes_line_ != 0;
    const auto surveyed = survey_once(columns, observe);
    if (surveyed && (knew_notes || notes_line_ == 0)) return {};
    if (surveyed) continue;
    if (!first_error) first_error = surveyed.error();
    const auto other = rows_ ? rows_->other_dialect() : std::nullopt;
    // Another dialect is tried only for a mistake that quotation marks can have caused.
    if (!other || !(blames_quotes_ || other->backslashes || rows_->broken_quotes())) return *first_error;
    layout_.dialect = *other;
  }
}

void table_rows::report(description& about) const {
  about.record_count = records_;
  about.ends_within_line = about.origin.sheets.empty() && notes_line_ == 0 && from_.ends_within_line();
  if (odd_.short_rows > 0) {
    about.damage = to_string(place{odd_.first_short_line}) + " has fewer cells than columns";
    about.warnings.push_back("fewer cells than columns in " + counted(odd_.short_rows, "row") +
                             ", first in " + to_string(place{odd_.first_short_line}) +
                             "; the last fields are left out");
  }
  if (odd_.header_again_line != 0)
    about.warnings.push_back("rows that repeat the header are left out, first in " +
                             to_string(place{odd_.header_again_line}));
  if (odd_.totals_line != 0)
    about.warnings.push_back(
        to_string(place{odd_.totals_line}) +
        " looks like a row of totals, and is stored as a record; remove it if it is none");
  if (notes_line_ != 0)
    about.warnings.push_back("the notes from " + to_string(place{notes_line_}) +
                             " on are left out; if they are records, give the first column the type text");
}

} // namespace troupe::importer
