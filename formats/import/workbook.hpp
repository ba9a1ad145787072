#pragma once

// A sheet of an Excel workbook (.xlsx) as CSV, so that headers and types are found as in any table.

#include "formats/import/packed_files.hpp"
#include "formats/import/source.hpp"

namespace troupe::importer {

/// Stands for a line break within a cell, so that the lines of the CSV are the rows of the sheet.
inline constexpr char sheet_line_break = '\x1F';

/// Without options::sheet, the first sheet that is visible and has cells.
result<files::byte_source> open_sheet(const packed_file& file, const std::vector<zip_member>& members,
                                      const options& given, file_origin& origin);

} // namespace troupe::importer
