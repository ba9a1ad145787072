#pragma once

// The seed of a randomised test.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <random>

namespace troupe {

/// Returns TROUPE_SEED, or else `usual`. Prints the seed at once, so that it is in the output also of a test
/// that crashes or is killed at its timeout.
inline std::uint64_t test_seed(std::uint64_t usual = std::random_device{}()) {
  const char* given = std::getenv("TROUPE_SEED");
  const std::uint64_t seed = given ? std::strtoull(given, nullptr, 10) : usual;
  std::printf("TROUPE_SEED=%llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  return seed;
}

} // namespace troupe
