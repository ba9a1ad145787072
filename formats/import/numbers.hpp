#pragma once

// Numbers as people and spreadsheets write them: 1234.5, 1,234.5, 1.234,5, 1 234,5, 1'234.5, 1,23,456, 1.2E+3

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::importer {

enum class number_kind : std::uint8_t {
  none,
  number,
  code,    ///< would lose something as a number: 007, more than 64 bits, the phone number +15550100
  address, ///< 192.168.100.200 is more likely an IP address than a number with thousands points
};

/// Unless the cell is `none`, appends it as a JSON number, with all its digits. `decimal_mark`: '.' or ','.
number_kind append_cell_number(std::string& out, std::string_view cell, char decimal_mark);

/// Without a currency or a percent sign.
std::string_view without_unit(std::string_view cell);

} // namespace troupe::importer
