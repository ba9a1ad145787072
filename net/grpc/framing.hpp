#pragma once

#include <cstdint>
#include <string_view>

namespace troupe::net {

/// Before each frame of HTTP/2.
inline constexpr std::size_t frame_header_bytes = 9;

/// Of at most four bytes.
constexpr std::uint32_t big_endian_number(std::string_view bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes)
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

} // namespace troupe::net
