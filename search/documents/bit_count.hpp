#pragma once

#include <cstdint>

namespace troupe::search {

/// Returns the number of set bits. std::popcount() would call a library function in builds that have to run
/// on every x86-64 processor.
constexpr std::uint64_t bit_count(std::uint64_t bits) {
  bits -= bits >> 1 & 0x5555555555555555U;
  bits = (bits & 0x3333333333333333U) + (bits >> 2 & 0x3333333333333333U);
  return ((bits + (bits >> 4)) & 0x0F0F0F0F0F0F0F0FU) * 0x0101010101010101U >> 56;
}

} // namespace troupe::search
