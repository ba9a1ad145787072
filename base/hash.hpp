#pragma once

// A hash that may stand for a text: two texts have the same one only by a chance of 1 in 2^64, however alike
// they are. It is XXH3, which is not cryptographic.

#include <cstdint>
#include <string_view>

namespace troupe {

/// To hash several texts, pass the hash of those before as `seed`.
std::uint64_t hash_of_bytes(std::string_view bytes, std::uint64_t seed = 0);

} // namespace troupe
