#include "base/hash.hpp"

// The programs that link the client library need no further library for this.
#define XXH_INLINE_ALL
#include <xxhash.h>

namespace troupe {

std::uint64_t hash_of_bytes(std::string_view bytes, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

} // namespace troupe
