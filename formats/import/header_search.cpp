#include "formats/import/header_search.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <set>
#include <span>

namespace troupe::importer {

namespace {

/// Of the next value in this column.
look look_below(const sample_rows& rows, std::size_t at, std::size_t cell) {
  for (auto i = at + 1; i < rows.size(); ++i)
    if (rows[i][cell] >= look::word) return rows[i][cell];
  return look::empty;
}

/// Whether the column has a word in this row, and a value of another type below it.
bool heads_column(const sample_rows& rows, std::size_t at, std::size_t cell) {
  return rows[at][cell] == look::word && is_typed(look_below(rows, at, cell));
}

std::size_t columns_headed_by(const sample_rows& rows, std::size_t at) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < rows[at].cells.size(); ++i)
    count += heads_column(rows, at, i) ? 1 : 0;
  return count;
}

bool heads_values(const sample_rows& rows, std::size_t at) {
  return columns_headed_by(rows, at) > 0;
}

/// Whether a cell of the row `at` has the type of the next value below the row `above`.
bool shares_a_type(const sample_rows& rows, std::size_t at, std::size_t above) {
  for (std::size_t i = 0; i < rows[at].cells.size(); ++i)
    if (is_typed(rows[at][i]) && rows[at][i] == look_below(rows, above, i)) return true;
  return false;
}

/// Whether this row has values of the same types as those below it.
bool looks_like_record(const sample_rows& rows, std::size_t at) {
  return !heads_values(rows, at) && shares_a_type(rows, at, at);
}

/// "AB-9" for "AB-1001", or "a-9" without `keeps_letters`.
std::string pattern_of(std::string_view text, bool keeps_letters) {
  std::string pattern;
  for (const char c : text) {
    const char sign = is_digit(c) ? '9' : !keeps_letters && absl::ascii_isalpha(c) ? 'a' : c;
    if (!pattern.ends_with(sign)) pattern += sign;
  }
  return pattern;
}

bool is_mail_or_web_address(std::string_view cell) {
  const auto at = cell.find('@', 1);
  return cell.find("://") != std::string_view::npos || cell.find('.', at) != std::string_view::npos;
}

/// Whether a text is of a kind with those below it: a code of their pattern, an address, or one of their
/// values.
bool is_like_texts_below(const sample_rows& rows, std::size_t at, std::size_t cell) {
  const auto& own = rows[at].texts[cell];
  const auto digits = std::ranges::count_if(own, is_digit);
  const auto pattern = pattern_of(own, digits < 2);
  std::size_t all = 0;
  std::size_t equal = 0;
  std::size_t alike = 0;
  for (const auto& row : std::span{rows}.subspan(at + 1)) {
    if (row[cell] != look::word || row.texts == rows[at].texts) continue;
    const auto& text = row.texts[cell];
    ++all;
    if (text == own) ++equal;
    if ((digits > 0 && pattern_of(text, digits < 2) == pattern) ||
        (is_mail_or_web_address(own) && is_mail_or_web_address(text)))
      ++alike;
  }
  // A survey names the column of an answer after that answer, and leaves its other cells empty.
  const bool is_repeated = equal < all ? equal > 1 : all > 0 && all == rows.size() - at - 1;
  return is_repeated || 2 * alike > all;
}

bool has_text_like_those_below(const sample_rows& rows, std::size_t at) {
  for (std::size_t i = 0; i < rows[at].cells.size(); ++i)
    if (rows[at][i] == look::word && is_like_texts_below(rows, at, i)) return true;
  return false;
}

/// Whether the delimiter has divided a phrase such as "Rainfall in Oslo, Norway".
bool is_divided_title(const row_look& row) {
  return row.is_spaced && row.words > std::max<std::size_t>(row.filled, 2);
}

/// Whether the cells of this row begin in lower case, unlike those above and below it.
bool has_lower_case_names(const sample_rows& rows, std::size_t at) {
  const auto has_capital = [&](std::size_t i) {
    return i < rows.size() && std::ranges::any_of(rows[i].texts, [](const std::string& text) {
             return !text.empty() && absl::ascii_isupper(text.front());
           });
  };
  const auto is_plain = [](const std::string& text) { return std::ranges::none_of(text, is_digit); };
  return has_capital(at - 1) && !has_capital(at) && has_capital(at + 1) &&
         std::ranges::all_of(rows[at].texts, is_plain);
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
    if (!is_title && rows[i].could_be_names() && (!best || rows[i].filled > rows[*best].filled)) best = i;
  }
  return best;
}

bool has_distinct_names(const row_look& row) {
  const auto names = std::span{row.texts}.first(row.extent()).subspan(row.indent());
  return std::set<std::string_view>{names.begin(), names.end()}.size() == row.filled &&
         names.size() == row.filled;
}

/// Whether this row names groups of the columns in the next one, and is no title.
bool is_upper_header(const sample_rows& rows, std::size_t at, const std::vector<cell_span>& spans) {
  const auto& row = rows[at];
  const auto& below = rows[at + 1];
  if (below.follows_gap || row.cells.size() < below.cells.size() || row.is_comment || row.is_label ||
      (is_divided_title(row) && !below.is_spaced))
    return false;
  if (row.filled > 1) return !has_distinct_names(below) || (row.could_be_names() && !row.has(look::date));
  return row.indent() > below.indent() || std::ranges::any_of(spans, [&](const cell_span& span) {
           return span.first_row == row.line && span.last_column < row.cells.size();
         });
}

/// Whether this row adds names, or has words such as units where all rows below it have numbers.
bool is_lower_header(const sample_rows& rows, std::size_t at) {
  if (at >= rows.size()) return false;
  const auto& row = rows[at];
  const auto& above = rows[at - 1];
  if (row.follows_gap || (row.filled == 1 && row.indent() == 0) || row.texts == above.texts ||
      row.has(look::number) || row.has(look::boolean) || shares_a_type(rows, at, at) ||
      has_text_like_those_below(rows, at))
    return false;
  // A survey has the word "Response" below each question.
  if (row.filled > 2 && row.indent() > above.indent() &&
      std::ranges::count(row.texts, row.texts[row.indent()]) == static_cast<std::ptrdiff_t>(row.filled))
    return true;
  std::size_t added = 0;
  for (std::size_t i = 0; i < std::min(row.cells.size(), above.cells.size()); ++i) {
    if (i > above.indent() && above[i] == look::empty && row[i] != look::empty) ++added;
    const auto has_word = [i](const row_look& one) { return one[i] == look::word; };
    if (heads_column(rows, at, i) && std::ranges::none_of(std::span{rows}.subspan(at + 1), has_word))
      return true;
  }
  return added > (row.indent() > above.indent() || heads_values(rows, at) ? 0 : 1);
}

/// Returns the first of the rows above the header that seem to be a table or a record, and no titles.
const row_look* data_above(const sample_rows& rows, std::size_t header) {
  const auto has_cells = [&](std::size_t i) {
    return i < header && rows[i].filled > 1 && !rows[i].is_comment && !rows[i].is_label &&
           (!is_divided_title(rows[i]) || rows[header].is_spaced);
  };
  const auto continues = [&](std::size_t i) { return has_cells(i) && !rows[i].follows_gap; };
  for (std::size_t i = 0; i < header; ++i) {
    if (!has_cells(i)) continue;
    const auto& row = rows[i];
    const bool has_names = row.could_be_names() && !row.has(look::date);
    if (continues(i + 1) && (has_names || row.cells == rows[i + 1].cells || rows[header].follows_gap))
      return &row;
    if (row.filled < rows[header].filled) continue;
    // One word above numbers may as well be a record's, so the row above may be the header.
    if (shares_a_type(rows, i, header) || (has_names && columns_headed_by(rows, header) < 2)) return &row;
  }
  return nullptr;
}

choice header_line_choice(const row_look& row) {
  const auto line = std::to_string(row.line);
  return {"--header-line", line, "The header is in line " + line};
}

/// Asks which of two rows is the header.
error ask_for_header(const options& given, const std::string& why, const row_look& upper,
                     const row_look& lower) {
  question open{why, {header_line_choice(lower)}};
  auto advice = "Add --header-line " + std::to_string(lower.line) + " to leave out the lines before that one";
  if (upper.cells.size() >= lower.extent()) {
    open.choices.push_back(header_line_choice(upper));
    advice += ", or --header-line " + std::to_string(upper.line) + " if that is the header";
  } else if (upper.cells.size() == 1) {
    open.choices.push_back({"--delimiter", "tab", "The table has a single column"});
    advice += ", or --delimiter tab for a single column";
  }
  return ask(given, open, advice);
}

result<void> check_further_header(const sample_rows& rows, std::size_t header, const options& given,
                                  const std::vector<cell_span>& spans) {
  auto first = header;
  const auto end = header + (is_lower_header(rows, header + 1) ? 2 : 1);
  while (first > 0 && end - first < header_rows_max && is_upper_header(rows, first - 1, spans))
    --first;
  if (end - first == 1) return {};
  const auto count = std::to_string(end - first);
  question open{rows[first < header ? first : end - 1].mention() + " may belong to the header in " +
                    to_string(place{rows[header].line}),
                {{"--header-rows", count, "Join " + count + " rows to the names of the columns"},
                 header_line_choice(rows[header])}};
  auto advice = "Add --header-rows " + count + " to join the rows, or --header-line " +
                std::to_string(rows[header].line) + " if that line alone is the header";
  if (end - header > 1) {
    open.choices.push_back(header_line_choice(rows[header + 1]));
    advice += ", or --header-line " + std::to_string(rows[header + 1].line) + " if it is a title";
  }
  return ask(given, open, advice);
}

} // namespace

/// Titles and details of an export fill fewer cells than the table does.
std::size_t find_header(const sample_rows& rows) {
  constexpr std::size_t detail_rows_max = 10;
  const auto usual = usually_filled(rows);
  if (usual == 0) return 0;
  std::size_t full = 0;
  while (rows[full].filled < usual || rows[full].is_label)
    ++full;
  const auto is_plain_header = [&](std::size_t i) {
    return i < rows.size() && rows[i].filled >= usual && rows[i].could_be_names() && heads_values(rows, i);
  };
  // Comments and titles may contain the delimiter, but a header may begin with # too.
  auto below = full;
  while (below < rows.size() && (rows[below].is_comment || rows[below].filled == 1 ||
                                 (is_divided_title(rows[below]) && !is_plain_header(below))))
    ++below;
  if (below > full && is_plain_header(below) && (rows[full].is_comment || !rows[below].is_spaced))
    return below;
  // Titles and details may be as wide as the table.
  if (!heads_values(rows, full))
    for (auto i = full + 1; i < std::min(rows.size(), detail_rows_max); ++i)
      if (rows[i].follows_gap && is_plain_header(i) && !has_text_like_those_below(rows, i)) return i;
  const auto above = partial_header(rows, full);
  if (!above) return full;
  if (!rows[full].could_be_names() || looks_like_record(rows, full)) return *above;
  if (heads_values(rows, full) || (rows[full].follows_gap && full == *above + 1)) return full;
  return 2 * rows[*above].filled > usual && !is_divided_title(rows[*above]) ? *above : full;
}

std::size_t first_of_header(const sample_rows& rows, std::size_t found, std::size_t count,
                            const std::vector<cell_span>& spans) {
  auto first = found;
  for (auto end = first + 1; end - first < count && first > 0 && !rows[first].follows_gap;) {
    const bool goes_on = is_lower_header(rows, end) ||
                         (end < rows.size() && rows[end].could_be_names() && heads_values(rows, end));
    if (goes_on && !is_upper_header(rows, first - 1, spans))
      ++end;
    else
      --first;
  }
  return first;
}

result<void> check_header(const sample_rows& rows, std::size_t first, const options& given,
                          const std::vector<cell_span>& spans) {
  const auto& header = rows[first];
  const auto line = std::to_string(header.line);
  const bool is_single = given.header_rows <= 1;
  const bool is_confirmed = heads_values(rows, first);
  if (is_single && !is_confirmed &&
      (looks_like_record(rows, first) || has_text_like_those_below(rows, first)))
    return refusal("line " + line + " looks like a record, not like the names of columns. Name them with " +
                   "--columns A,B,C, or add --header-line " + line + " if it is the header");
  const auto* next = first + 1 < rows.size() ? &rows[first + 1] : nullptr;
  if (is_single && next != nullptr && next->could_be_names() && next->filled >= header.filled) {
    const auto gaps = std::ranges::count_if(std::span{rows}.subspan(first + 1), &row_look::follows_gap);
    if ((is_divided_title(header) && !next->is_spaced && !looks_like_record(rows, first + 1) &&
         (words_in(header.texts[0]) > 2 || has_lower_case_names(rows, first + 1))) ||
        (!is_confirmed && next->follows_gap && gaps == 1 && first + 2 < rows.size() && header.filled > 1 &&
         !has_text_like_those_below(rows, first + 1)))
      return ask_for_header(given, header.mention() + " may be a title, or the header", header, *next);
  }
  if (given.header_rows == 0)
    if (auto alone = check_further_header(rows, first, given, spans); !alone) return alone;
  if (const auto* above = data_above(rows, first))
    return ask_for_header(given,
                          above->mention() + " seems to belong to a table above the one in line " + line +
                              ", and a file can have only one",
                          *above, header);
  if (first > 0 && !is_confirmed && header.is_spaced && !header.follows_gap &&
      rows[first - 1].cells.size() == 1)
    return ask_for_header(given,
                          rows[first - 1].mention() + " may be a title, or the header of a single column",
                          rows[first - 1], header);
  return {};
}

} // namespace troupe::importer
