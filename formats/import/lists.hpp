#pragma once

// Cells with several values: red|blue, "red, blue", ["red","blue"], ['red', 'blue'], {red,blue}.

#include <string>
#include <string_view>

namespace troupe::importer {

/// A column has the first of these that one of its cells contains.
inline constexpr std::string_view list_separators = "|;\n,";

/// As programs print their lists. Such a cell is always divided at its commas.
bool is_bracketed(std::string_view cell);
/// Appends a JSON array. Its elements are strings, unless the cell is a JSON array already.
void append_list(std::string& out, std::string_view cell, char separator);

} // namespace troupe::importer
