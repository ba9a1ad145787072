#pragma once

// Makes compressed files, archives and workbooks, for tests and fuzzing.

#include "formats/import/packed_files.hpp"

#include <string>
#include <utility>
#include <vector>

namespace troupe::importer {

using named_files = std::vector<std::pair<std::string, std::string>>;

/// Precondition: `how` is not zip.
std::string compressed(packing how, const std::string& bytes);
std::string zipped(const named_files& files);

struct workbook_sample {
  named_files sheets;       ///< the content of each <sheetData>
  std::string strings = {}; ///< that of <sst>
  std::string styles = {};  ///< that of <styleSheet>
  bool from_1904 = false;
};
named_files parts_of(const workbook_sample& book);

} // namespace troupe::importer
