#pragma once

// What the first bytes of a file say about it.

#include <cstddef>
#include <optional>
#include <string_view>

namespace troupe::files {

/// No more than these are looked at.
inline constexpr std::size_t head_bytes = 4'096;

struct binary_format {
  std::string_view name;       ///< "an Excel workbook"
  std::string_view unpacker{}; ///< the command that unpacks it, if it is an archive or compressed
};

/// Nothing for text, also if it begins with the letters of a signature.
std::optional<binary_format> binary_format_of(std::string_view head);

} // namespace troupe::files
