#pragma once

#include <cstdint>
#include <string_view>

namespace troupe::net {

/// The size of the header that begins each HTTP/2 frame.
inline constexpr std::size_t frame_header_bytes = 9;

/// Decodes at most four bytes as an unsigned big-endian number.
constexpr std::uint32_t big_endian_number(std::string_view bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes)
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

} // namespace troupe::net
