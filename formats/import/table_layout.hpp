#pragma once

// Finds the delimiter and the header of a table in its first rows.

#include "formats/import/csv_rows.hpp"
#include "formats/import/header_names.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::importer {

struct table_layout {
  csv_dialect dialect;
  std::uint64_t first_line = 1; ///< of the header, or else of the records
  bool has_header = false;
  std::vector<std::string> names; ///< as they are written: some may be empty or repeated
  std::vector<header_row> header = {};
  bool is_spaced = false; ///< A space follows each delimiter of its first row.
};

/// `named_as`: csv or tsv if the name of the file says so. Without that or an option, text that has no
/// delimiter is refused, and not taken for one column. Leaves `from` anywhere.
result<table_layout> detect_layout(files::text_reader& from, const options& given,
                                   std::optional<format> named_as, const file_origin& origin);

} // namespace troupe::importer
