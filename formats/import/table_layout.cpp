#include "formats/import/table_layout.hpp"

#include "formats/import/column.hpp"
#include "formats/import/fields.hpp"
#include "formats/import/other_formats.hpp"
#include "formats/import/workbook.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace troupe::importer {

namespace {

constexpr std::size_t sample_rows_max = 200;
constexpr std::size_t sample_bytes_max = std::size_t{1} << 20;

/// Years are apart from numbers, because they are also names of columns.
enum class look : std::uint8_t { empty, missing, word, year, date, number, boolean };

struct sample_row {
  std::uint64_t line = 0;
  bool follows_gap = false;
  std::vector<look> cells;
  std::size_t filled = 0;
  std::size_t lines = 1;
  bool is_comment = false;
  bool is_label = false;     ///< "Exported:,2024-03-19"
  std::string text = {};     ///< of its first cell that has one, in quotation marks
  bool repeats_cell = false; ///< in the next one
};
using sample_rows = std::vector<sample_row>;

/// The first rows, as one dialect reads them.
struct sample {
  csv_dialect dialect;
  sample_rows rows;
  std::optional<error> stopped_by;
  bool broken_quotes = false;
  char after_quote = 0;
  std::size_t header = 0;
};

look look_of(std::string_view cell) {
  if (cell.empty()) return look::empty;
  const auto kind = kind_of(cell);
  if (kind == cell_kind::number && cell.size() == 4 && cell >= "1800" && cell <= "2199") return look::year;
  if (is_number(kind) || kind == cell_kind::code || kind == cell_kind::amount) return look::number;
  if (is_date(kind)) return look::date;
  if (kind == cell_kind::missing) return look::missing;
  return kind == cell_kind::boolean ? look::boolean : look::word;
}

sample_row describe_row(const csv_rows& row) {
  sample_row seen{row.line(), row.follows_gap(), {}};
  for (std::size_t i = 0; i < row.size(); ++i) {
    seen.cells.push_back(look_of(trimmed(row[i])));
    if (seen.text.empty() && seen.cells.back() != look::empty) seen.text = in_quotes(trimmed(row[i]));
    if (i > 0 && !row[i].empty() && row[i] == row[i - 1]) seen.repeats_cell = true;
    seen.lines += static_cast<std::size_t>(std::ranges::count(row[i], '\n'));
  }
  seen.filled = row.size() - static_cast<std::size_t>(std::ranges::count(seen.cells, look::empty));
  seen.is_comment = row[0].starts_with('#');
  seen.is_label = seen.filled == 2 && row[0].ends_with(':') && !row[1].ends_with(':');
  return seen;
}

bool could_be_names(const sample_row& row) {
  return !row.is_label && std::ranges::none_of(row.cells, [](look cell) {
    return cell == look::number || cell == look::boolean || cell == look::missing;
  });
}

/// Of the next value in this column.
look look_below(const sample_rows& rows, std::size_t at, std::size_t cell) {
  for (auto i = at + 1; i < rows.size(); ++i)
    if (cell < rows[i].cells.size() && rows[i].cells[cell] >= look::word) return rows[i].cells[cell];
  return look::empty;
}

/// Whether a column has a word in this row, and a value of another type below it.
bool heads_values(const sample_rows& rows, std::size_t at) {
  for (std::size_t i = 0; i < rows[at].cells.size(); ++i)
    if (rows[at].cells[i] == look::word && look_below(rows, at, i) > look::word) return true;
  return false;
}

/// Whether this row has values of the same types as those below it.
bool looks_like_record(const sample_rows& rows, std::size_t at) {
  if (heads_values(rows, at)) return false;
  for (std::size_t i = 0; i < rows[at].cells.size(); ++i)
    if (rows[at].cells[i] > look::word && rows[at].cells[i] == look_below(rows, at, i)) return true;
  return false;
}

/// The median of the filled cells in rows that have several; 0 if none has.
std::size_t usually_filled(const sample_rows& rows) {
  std::vector<std::size_t> counts;
  for (const auto& row : rows)
    if (row.filled > 1 && !row.is_label) counts.push_back(row.filled);
  std::ranges::sort(counts);
  return counts.empty() ? 0 : counts[counts.size() / 2];
}

/// The fullest row before `end` that could be a header with unnamed columns.
std::optional<std::size_t> partial_header(const sample_rows& rows, std::size_t end) {
  std::optional<std::size_t> best;
  for (std::size_t i = 0; i < end; ++i) {
    const bool is_title = rows[i].filled == 1 && rows[i].cells.front() != look::empty;
    if (!is_title && could_be_names(rows[i]) && (!best || rows[i].filled > rows[*best].filled)) best = i;
  }
  return best;
}

/// Titles and details of an export fill fewer cells than the table does.
std::size_t find_header(const sample_rows& rows) {
  constexpr std::size_t detail_rows_max = 10;
  const auto usual = usually_filled(rows);
  if (usual == 0) return 0;
  std::size_t full = 0;
  while (rows[full].filled < usual || rows[full].is_label)
    ++full;
  const auto is_plain_header = [&](std::size_t i) {
    return i < rows.size() && rows[i].filled >= usual && could_be_names(rows[i]) && heads_values(rows, i);
  };
  // Comments may contain the delimiter, but a header may begin with # too.
  auto after_comments = full;
  while (after_comments < rows.size() && rows[after_comments].is_comment)
    ++after_comments;
  if (after_comments > full && is_plain_header(after_comments)) return after_comments;
  // Titles and details may be as wide as the table.
  if (!heads_values(rows, full))
    for (auto i = full + 1; i < std::min(rows.size(), detail_rows_max); ++i)
      if (rows[i].follows_gap && is_plain_header(i)) return i;
  const auto above = partial_header(rows, full);
  if (!above) return full;
  if (!could_be_names(rows[full]) || looks_like_record(rows, full)) return *above;
  if (heads_values(rows, full) || (rows[full].follows_gap && full == *above + 1)) return full;
  return 2 * rows[*above].filled > usual ? *above : full;
}

/// Empty if the types of the cells or an empty row confirm the header.
std::string doubt_about(const sample_rows& rows, std::size_t header) {
  const auto line = [&](std::size_t i) { return std::to_string(rows[i].line); };
  const auto taken = "line " + line(header) + " is taken for the header";
  const bool confirmed = heads_values(rows, header);
  const auto wide_rows_above =
      std::ranges::count_if(std::span{rows}.first(header), [&](const sample_row& row) {
        return row.filled > 2 && row.filled >= rows[header].filled && !row.is_comment;
      });
  if (header > 0 && ((!confirmed && !rows[header].follows_gap) || wide_rows_above > 1))
    return taken + ", leaving out " + counted(header, "row") + " from " + rows[0].text + " in line " +
           line(0) + " on; if that is the header, add --header-line " + line(0);
  if (const auto next = header + 1; !confirmed && next < rows.size() && rows[next].follows_gap &&
                                    rows[next].filled >= rows[header].filled && could_be_names(rows[next]))
    return taken + ", but an empty row follows it; if it is a title, add --header-line " + line(next);
  return {};
}

/// Whether this row names groups of the columns in the next one, and is no title.
bool is_upper_header(const sample_rows& rows, std::size_t at, const std::vector<cell_span>& spans) {
  const auto& row = rows[at];
  if (rows[at + 1].follows_gap || row.cells.size() < rows[at + 1].cells.size() || row.is_comment ||
      row.is_label)
    return false;
  return row.filled > 1 || row.cells.front() == look::empty ||
         std::ranges::any_of(spans, [&](const cell_span& span) {
           return span.first_row == row.line && span.last_column < row.cells.size();
         });
}

/// Whether this row has a name where the one above it has none, or repeats a name.
bool is_lower_header(const sample_rows& rows, std::size_t at) {
  if (at >= rows.size() || rows[at].follows_gap || !could_be_names(rows[at]) || looks_like_record(rows, at))
    return false;
  for (std::size_t i = 1; i < std::min(rows[at].cells.size(), rows[at - 1].cells.size()); ++i)
    if (rows[at - 1].cells[i] == look::empty && rows[at].cells[i] != look::empty) return true;
  return rows[at - 1].repeats_cell && heads_values(rows, at);
}

/// The first of `count` rows of a header, of which detection has found any one.
std::size_t first_of_header(const sample& taken, std::size_t count, const std::vector<cell_span>& spans) {
  const auto& rows = taken.rows;
  auto first = taken.header;
  for (auto end = first + 1; end - first < count && first > 0 && !rows[first].follows_gap;) {
    const bool goes_on = is_lower_header(rows, end) ||
                         (end < rows.size() && could_be_names(rows[end]) && heads_values(rows, end));
    if (goes_on && !is_upper_header(rows, first - 1, spans))
      ++end;
    else
      --first;
  }
  return first;
}

void find_further_header(const sample& taken, const std::vector<cell_span>& spans, table_layout& layout) {
  const auto& rows = taken.rows;
  auto first = taken.header;
  auto end = first + 1;
  if (is_lower_header(rows, end)) ++end;
  while (first > 0 && end - first < header_rows_max && is_upper_header(rows, first - 1, spans))
    --first;
  layout.likely_header_rows = end - first;
  if (end - first == 1) return;
  const auto& row = rows[first < taken.header ? first : end - 1];
  layout.further_header = to_string(place{row.line}) + ", which begins with " + row.text +
                          (first < taken.header ? ", is skipped" : ", is stored as a record") +
                          "; if it belongs to the header, add --header-rows " + std::to_string(end - first);
}

result<sample> take_sample(files::text_reader& from, csv_dialect dialect, std::uint64_t first_line) {
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  sample taken{dialect, {}, {}};
  csv_rows row{from, dialect, first_line};
  for (std::size_t bytes = 0; taken.rows.size() < sample_rows_max && bytes < sample_bytes_max;) {
    const auto more = row.next();
    if (!more) taken.stopped_by = more.error();
    if (!more || !*more) break;
    taken.rows.push_back(describe_row(row));
    for (std::size_t i = 0; i < row.size(); ++i)
      bytes += row[i].size() + 1;
  }
  taken.broken_quotes = row.broken_quotes();
  taken.after_quote = row.after_quote();
  return taken;
}

/// How well the delimiter fits: the lines from the header on in rows that it splits, and in rows as wide as
/// the header. Not rows, because a wrong delimiter makes several of a row with quoted line breaks.
std::pair<std::size_t, std::size_t> score_of(const sample& taken) {
  std::size_t all = 0;
  std::size_t split = 0;
  std::size_t even = 0;
  for (auto i = taken.header; i < taken.rows.size(); ++i) {
    const auto& row = taken.rows[i];
    all += row.lines;
    if (row.cells.size() == 1) continue;
    split += row.lines;
    if (row.cells.size() == taken.rows[taken.header].cells.size()) even += row.lines;
  }
  if (even == 0) return {};
  // A few cells of a single column that contain the delimiter do not make the rows before them titles.
  const bool few = split < 2 || 2 * split <= all;
  if (few && taken.header > 0 && !taken.rows[taken.header].follows_gap && !taken.stopped_by) return {};
  return {split, even};
}

result<sample> try_delimiter(files::text_reader& from, char delimiter, std::uint64_t first_line,
                             const options& given) {
  const auto with_header = [&](result<sample> taken) {
    if (taken && given.header_line == 0 && given.columns.empty()) taken->header = find_header(taken->rows);
    return taken;
  };
  auto quoted = with_header(take_sample(from, {delimiter, true}, first_line));
  if (!quoted || delimiter != '\t' || !quoted->broken_quotes) return quoted;
  auto plain = with_header(take_sample(from, {delimiter, false}, first_line));
  if (!plain) return plain;
  const auto even = score_of(*plain).second;
  return even > 0 && even == plain->rows.size() - plain->header ? plain : quoted;
}

/// Excel reads the delimiter from a first line "sep=;". 0: there is none.
result<char> announced_delimiter(files::text_reader& from) {
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  const auto line = from.next_line();
  if (!line) return line.error();
  auto text = line->value_or("");
  if (text.starts_with('"')) text.remove_prefix(1);
  if (text.size() < 5 || !same_name(text.substr(0, 4), "sep=")) return '\0';
  const auto delimiter = parse_delimiter(text.substr(4, 1));
  const std::string padding{text[4], '"', ' '};
  return delimiter && text.find_first_not_of(padding, 5) == std::string_view::npos ? *delimiter : '\0';
}

/// Whether the first delimiter is the right one, and has lost only by a mistake in the file: it finds a
/// header in what the second takes for a title.
bool lost_by_mistake(const sample& loser, const sample& winner) {
  return loser.broken_quotes && loser.after_quote != winner.dialect.delimiter && winner.dialect.quotes &&
         loser.rows[loser.header].line < winner.rows[winner.header].line;
}

result<sample> best_sample(files::text_reader& from, std::uint64_t first_line, const options& given,
                           std::optional<format> named_as) {
  std::vector<sample> fitting;
  // The first wins a tie: text has commas more often than tabs.
  for (const char delimiter : {'\t', ';', ',', '|'}) {
    auto taken = try_delimiter(from, delimiter, first_line, given);
    if (!taken) return taken;
    if (named_as == format::tsv && delimiter != '\t' && taken->header > 0) continue;
    if (score_of(*taken).first > 0) fitting.push_back(*std::move(taken));
  }
  if (!fitting.empty()) {
    const auto& best = *std::ranges::max_element(fitting, {}, score_of);
    const auto wronged =
        std::ranges::find_if(fitting, [&](const sample& one) { return lost_by_mistake(one, best); });
    return wronged != fitting.end() ? *wronged : best;
  }
  auto single = take_sample(from, {named_as == format::tsv ? '\t' : ',', true}, first_line);
  if (!single || single->stopped_by || named_as || given.form || !given.columns.empty()) return single;
  return refusal("neither JSON nor a table with commas, semicolons or tabs. For a single column add --format "
                 "csv; troupe put --file stores a file as one value");
}

/// Prose has commas too, but neither in most of its lines nor as many in each. Leaves `from` anywhere.
result<bool> is_prose(files::text_reader& from, const sample& taken) {
  if (taken.dialect.delimiter == '\t' || taken.rows.empty()) return false;
  const auto rows = std::span{taken.rows}.subspan(taken.header);
  const auto with_cells = [&](std::size_t count) {
    return static_cast<std::size_t>(
        std::ranges::count_if(rows, [=](const auto& row) { return row.cells.size() == count; }));
  };
  if (2 * with_cells(1) > rows.size()) return true;
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  const auto text = from.next_chunk();
  if (!text) return false; // reading the rows reports it
  const bool is_even = 4 * with_cells(rows.front().cells.size()) >= 3 * rows.size();
  return has_punctuation_of_prose(*text, taken.dialect.delimiter, is_even);
}

result<void> read_header_rows(files::text_reader& from, std::size_t count, table_layout& layout) {
  if (auto rewound = from.rewind(); !rewound) return rewound;
  for (csv_rows row{from, layout.dialect, layout.first_line}; layout.header.size() < count;) {
    const auto found = row.next();
    if (!found) return found.error();
    if (!*found) return refusal("--header-rows: the table has fewer than " + counted(count, "row"));
    layout.header.push_back({row.line(), {}});
    for (std::size_t i = 0; i < row.size(); ++i)
      layout.header.back().cells.emplace_back(trimmed(row[i]));
  }
  return {};
}

} // namespace

result<table_layout> detect_layout(files::text_reader& from, const options& given,
                                   std::optional<format> named_as, const file_origin& origin) {
  const auto announced = announced_delimiter(from);
  if (!announced) return announced.error();
  const auto first_line = std::max<std::uint64_t>(given.header_line, *announced != 0 ? 2 : 1);
  const char delimiter = given.delimiter != 0        ? given.delimiter
                         : given.form == format::tsv ? '\t'
                                                     : *announced;
  const auto taken = delimiter != 0 ? try_delimiter(from, delimiter, first_line, given)
                                    : best_sample(from, first_line, given, named_as);
  if (!taken) return taken.error();
  if (!named_as && !describes_table(given) && *announced == 0) {
    const auto prose = is_prose(from, *taken);
    if (!prose) return prose.error();
    if (*prose) return not_a_table("prose, by its punctuation");
  }
  if (taken->stopped_by) return *taken->stopped_by;
  if (taken->rows.empty() && given.header_line != 0)
    return refusal("--header-line: the file has no text from line " + std::to_string(first_line) + " on");
  auto dialect = taken->dialect;
  if (!origin.sheets.empty()) dialect.line_break = sheet_line_break;
  if (taken->rows.empty() || !given.columns.empty())
    return table_layout{dialect, first_line, false, given.columns};
  const auto count = std::max<std::size_t>(given.header_rows, 1);
  const auto first = first_of_header(*taken, count, origin.spans);
  table_layout layout{dialect, taken->rows[first].line, true, {}};
  if (const auto line = std::to_string(layout.first_line);
      given.header_line == 0 && count == 1 && looks_like_record(taken->rows, taken->header))
    return refusal("line " + line + " looks like a record, not like the names of columns. Name them with " +
                   "--columns A,B,C, or add --header-line " + line + " if it is the header");
  if (auto read = read_header_rows(from, count, layout); !read) return read.error();
  layout.names = joined_names(layout.header, origin.spans);
  if (given.header_line != 0) return layout;
  layout.skips_full_row =
      std::ranges::any_of(std::span{taken->rows}.first(first), [&](const sample_row& row) {
        return row.filled >= layout.names.size() && !row.is_comment && !row.is_label;
      });
  if (count == 1) layout.doubt = doubt_about(taken->rows, first);
  if (given.header_rows == 0) find_further_header(*taken, origin.spans, layout);
  return layout;
}

} // namespace troupe::importer
