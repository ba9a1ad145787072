#include "formats/import/table_layout.hpp"

#include "formats/import/fields.hpp"
#include "formats/import/header_search.hpp"
#include "formats/import/other_formats.hpp"
#include "formats/import/workbook.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace troupe::importer {

namespace {

constexpr std::size_t sample_rows_max = 200;
constexpr std::size_t sample_bytes_max = std::size_t{1} << 20;

/// The first rows, as one dialect reads them.
struct sample {
  csv_dialect dialect;
  sample_rows rows;
  std::optional<error> stopped_by;
  bool broken_quotes = false;
  char after_quote = 0;
  std::size_t header = 0;
  std::optional<csv_dialect> other_dialect = {};
};

result<sample> take_sample(files::text_reader& from, csv_dialect dialect, std::uint64_t first_line) {
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  sample taken{dialect, {}, {}};
  csv_rows row{from, dialect, first_line};
  for (std::size_t bytes = 0; taken.rows.size() < sample_rows_max && bytes < sample_bytes_max;) {
    const auto more = row.next();
    if (!more) taken.stopped_by = more.error();
    if (!more || !*more) break;
    taken.rows.emplace_back(row);
    for (std::size_t i = 0; i < row.size(); ++i)
      bytes += row[i].size() + 1;
  }
  taken.broken_quotes = row.broken_quotes();
  taken.after_quote = row.after_quote();
  taken.other_dialect = row.other_dialect();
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
  auto standard = with_header(take_sample(from, {delimiter, true}, first_line));
  if (!standard || !standard->broken_quotes) return standard;
  for (auto dialect = standard->other_dialect; dialect;) {
    auto other = with_header(take_sample(from, *dialect, first_line));
    if (!other) return other;
    const auto even = score_of(*other).second;
    if (dialect->backslashes ? !other->stopped_by : even > 0 && even == other->rows.size() - other->header)
      return other;
    dialect = other->other_dialect;
  }
  return standard;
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

/// Decides between delimiters that fit equally well, as they may in a table without a header. Text has commas
/// more often than tabs and semicolons, and mostly puts a space behind them.
std::size_t rank_of(const sample& taken, const options& given) {
  const auto& row = taken.rows[taken.header];
  if (row.cells.size() == given.columns.size()) return SIZE_MAX;
  if (taken.dialect.delimiter == '\t' || taken.dialect.delimiter == ';') return SIZE_MAX - 1;
  return taken.dialect.delimiter == ',' && row.is_spaced ? 0 : row.cells.size();
}

result<sample> best_sample(files::text_reader& from, std::uint64_t first_line, const options& given,
                           std::optional<format> named_as) {
  std::vector<sample> fitting;
  for (const char delimiter : {'\t', ';', ',', '|'}) {
    auto taken = try_delimiter(from, delimiter, first_line, given);
    if (!taken) return taken;
    if (named_as == format::tsv && delimiter != '\t' && taken->header > 0) continue;
    if (score_of(*taken).first > 0) fitting.push_back(*std::move(taken));
  }
  if (!fitting.empty()) {
    const auto& best = *std::ranges::max_element(fitting, {}, [&](const sample& one) {
      return std::pair{score_of(one), rank_of(one, given)};
    });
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
    return table_layout{dialect,       first_line, false,
                        given.columns, {},         !taken->rows.empty() && taken->rows[0].is_spaced};
  const auto count = std::max<std::size_t>(given.header_rows, 1);
  const auto first = first_of_header(taken->rows, taken->header, count, origin.spans);
  if (given.header_line == 0)
    if (auto clear = check_header(taken->rows, first, given, origin.spans); !clear) return clear.error();
  table_layout layout{dialect, taken->rows[first].line, true, {}};
  layout.is_spaced = taken->rows[first].is_spaced;
  if (auto read = read_header_rows(from, count, layout); !read) return read.error();
  layout.names = joined_names(layout.header, origin.spans);
  return layout;
}

} // namespace troupe::importer
