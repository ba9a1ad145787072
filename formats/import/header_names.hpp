#pragma once

// The names of columns from the rows of a header: "Price" above "net" and "gross" gives "Price net" and
// "Price gross".

#include "formats/import/source.hpp"

namespace troupe::importer {

struct header_row {
  std::uint64_t line = 0;
  std::vector<std::string> cells; ///< trimmed
};

/// CSV keeps a merged cell as its text and empty cells. So in a row without `spans`, an empty cell continues
/// its left neighbour if both have names below them.
std::vector<std::string> joined_names(std::vector<header_row> rows, const std::vector<cell_span>& spans);

} // namespace troupe::importer
