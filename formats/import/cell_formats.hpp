#pragma once

// A workbook stores dates and times as numbers, and only the format of a cell tells them apart (ECMA-376,
// part 1, 18.8.30).

#include "formats/import/digit_mask.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace troupe::importer {

struct cell_format {
  bool has_date = false;
  bool has_time = false;
  std::shared_ptr<const digit_mask> mask = {};
};

cell_format built_in_format(std::uint32_t id);
/// As "yyyy-mm-dd".
cell_format format_of_code(std::string_view code);

/// A number cell as the text that a table would have. `from_1904`: the epoch of the workbook.
std::string number_cell_text(std::string_view stored, const cell_format& shown_as, bool from_1904);

} // namespace troupe::importer
