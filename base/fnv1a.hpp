#pragma once

#include <cstdint>
#include <string_view>

namespace troupe {

/// FNV-1a with 64 bits. Pass an earlier result to continue it. Snapshots and etcd's member ids depend on it.
constexpr std::uint64_t fnv1a(std::string_view bytes, std::uint64_t hash = 0xcbf29ce484222325) {
  for (const char c : bytes)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

} // namespace troupe
