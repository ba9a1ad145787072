#pragma once

// Finds the header among the first rows of a table, and stops where these can be read in two ways.

#include "formats/import/row_looks.hpp"
#include "formats/import/source.hpp"

namespace troupe::importer {

using sample_rows = std::vector<row_look>;

/// Returns the place of the row that most likely has the names of the columns.
std::size_t find_header(const sample_rows& rows);
/// Returns the first of `count` rows of a header, of which find_header() has found any one.
std::size_t first_of_header(const sample_rows& rows, std::size_t found, std::size_t count,
                            const std::vector<cell_span>& spans);
/// Refuses a header that would drop records, or turn a record into names or names into a record.
result<void> check_header(const sample_rows& rows, std::size_t first, const options& given,
                          const std::vector<cell_span>& spans);

} // namespace troupe::importer
