#pragma once

// Checks the numbers of a vector in one pass that the compiler vectorises.

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <span>

namespace troupe {

/// Of the floats in these bytes, which need no alignment. It is not finite if one of them is not.
inline float largest_magnitude(std::span<const std::byte> floats) {
  // Magnitudes are ordered as their bits are, and NaN comes last.
  using block = std::array<std::int32_t, 8>;
  block most{};
  const auto take = [&](std::size_t at, std::size_t bytes) {
    block bits{};
    std::memcpy(bits.data(), floats.data() + at, bytes);
    for (std::size_t i = 0; i < bits.size(); ++i)
      most[i] = std::max(most[i], bits[i] & INT32_MAX);
  };
  std::size_t at = 0;
  for (; at + sizeof(block) <= floats.size(); at += sizeof(block))
    take(at, sizeof(block));
  if (at < floats.size()) take(at, floats.size() - at);
  return std::bit_cast<float>(std::ranges::max(most));
}

inline float largest_magnitude(std::span<const float> floats) {
  return largest_magnitude(std::as_bytes(floats));
}

} // namespace troupe
