#include "formats/import/header_names.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

/// Whether the row has any.
bool fill_spans(header_row& row, const std::vector<cell_span>& spans) {
  bool found = false;
  for (const auto& span : spans) {
    if (row.line < span.first_row || row.line > span.last_row) continue;
    found = true;
    for (auto i = span.first_column; i < span.last_column && i < row.cells.size() && row.cells[i].empty();
         ++i) {
      if (row.cells[i - 1].empty() || row.cells[i - 1].size() > limits::collection_field_bytes_max) break;
      row.cells[i] = row.cells[i - 1];
    }
  }
  return found;
}

bool continues_group(const std::vector<header_row>& rows, std::size_t row, std::size_t column) {
  const auto has_name_below = [&](std::size_t at) {
    for (auto i = row + 1; i < rows.size(); ++i)
      if (!rows[i].cells[at].empty() && rows[i].cells[at] != rows[row].cells[at]) return true;
    return false;
  };
  for (std::size_t i = 0; i < row; ++i)
    if (rows[i].cells[column] != rows[i].cells[column - 1]) return false;
  return rows[row].cells[column].empty() &&
         rows[row].cells[column - 1].size() <= limits::collection_field_bytes_max &&
         has_name_below(column - 1) && has_name_below(column);
}

} // namespace

std::vector<std::string> joined_names(std::vector<header_row> rows, const std::vector<cell_span>& spans) {
  std::vector<std::string> names;
  for (const auto& row : rows)
    names.resize(std::max(names.size(), row.cells.size()));
  for (auto& row : rows)
    row.cells.resize(names.size());
  for (std::size_t at = 0; at < rows.size(); ++at) {
    auto& cells = rows[at].cells;
    const bool guesses = rows.size() > 1 && !fill_spans(rows[at], spans);
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (guesses && i > 0 && continues_group(rows, at, i)) cells[i] = cells[i - 1];
      if (cells[i].empty() || (at > 0 && cells[i] == rows[at - 1].cells[i])) continue;
      names[i].append(names[i].empty() ? "" : " ").append(without_formula(cells[i]));
      std::ranges::replace(names[i], '\n', ' ');
    }
  }
  return names;
}

} // namespace troupe::importer
