#include "formats/import/row_looks.hpp"

#include "base/utf8.hpp"
#include "formats/import/cell.hpp"

#include <array>

namespace troupe::importer {

namespace {

constexpr auto placeholders =
    std::to_array<std::string_view>({"tbd", "tba", "tbc", "t.b.d.", "t.b.a.", "todo", "n.a.", "n.d.", "k.a.",
                                     "unknown", "pending", "on request"});

look look_of(std::string_view cell) {
  if (cell.empty()) return look::empty;
  const auto kind = kind_of(cell);
  if (kind == cell_kind::number && cell.size() == 4 && cell >= "1800" && cell <= "2199") return look::year;
  if (is_number(kind) || kind == cell_kind::code || kind == cell_kind::amount) return look::number;
  if (is_date(kind)) return look::date;
  if (kind == cell_kind::missing) return look::missing;
  // "No" may be a name, a country or a boolean, so it says nothing.
  if (kind == cell_kind::no || cell.find_first_not_of("?.-") == std::string_view::npos ||
      std::ranges::any_of(placeholders, [cell](std::string_view word) { return same_name(cell, word); }))
    return look::placeholder;
  return kind == cell_kind::boolean ? look::boolean : look::word;
}

bool is_filled_cell(look cell) {
  return cell != look::empty;
}

} // namespace

row_look::row_look(const csv_rows& row)
    : line(row.line()), follows_gap(row.follows_gap()), is_spaced(row.is_spaced()),
      is_comment(row[0].starts_with('#')) {
  for (std::size_t i = 0; i < row.size(); ++i) {
    const auto cell = trimmed(row[i]);
    cells.push_back(look_of(cell));
    texts.emplace_back(cut_utf8(cell, text_bytes_max));
    filled += cell.empty() ? 0 : 1;
    lines += static_cast<std::size_t>(std::ranges::count(row[i], '\n'));
    words += words_in(cell);
  }
  is_label = filled == 2 && row[0].ends_with(':') && !row[1].ends_with(':');
}

bool row_look::could_be_names() const {
  return !is_label && !has(look::number) && !has(look::boolean) && !has(look::missing);
}

std::size_t row_look::indent() const {
  return static_cast<std::size_t>(std::ranges::find_if(cells, is_filled_cell) - cells.begin());
}

std::size_t row_look::extent() const {
  return static_cast<std::size_t>(cells.rend() - std::find_if(cells.rbegin(), cells.rend(), is_filled_cell));
}

std::string row_look::mention() const {
  const auto first = indent() < texts.size() ? texts[indent()] : "";
  return to_string(place{line}) + ", which begins with " + in_quotes(first) + ",";
}

} // namespace troupe::importer
