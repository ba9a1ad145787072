#include "config/memory.hpp"

#include "config/units.hpp"

#include <algorithm>

namespace troupe::config {

namespace {

/// For a machine whose memory is not known.
constexpr std::uint64_t quota_of_unknown = 1024 * MiB;
constexpr std::uint64_t limit_of_unknown = 1024 * GiB * 64;
constexpr std::uint64_t quota_min = 16 * MiB;
constexpr std::uint64_t limit_min = 64 * MiB;

} // namespace

std::uint64_t base_quota_bytes(const available_memory& memory, std::size_t nodes) {
  if (memory.bytes == 0) return quota_of_unknown;
  auto quarter = memory.bytes / 4 / std::max<std::size_t>(nodes, 1);
  return std::max(quarter / MiB * MiB, quota_min);
}

std::uint64_t default_quota_bytes(const available_memory& memory, std::size_t nodes, std::uint64_t limit) {
  const bool protects = memory.bytes != 0 && limit <= default_limit_bytes(memory, nodes);
  return std::max(base_quota_bytes(memory, nodes), protects ? limit / 4 * 3 / MiB * MiB : 0);
}

std::uint64_t default_value_cache_bytes(std::uint64_t limit) {
  return std::clamp(limit / 32 / MiB * MiB, 16 * MiB, 4 * GiB);
}

std::uint64_t default_limit_bytes(const available_memory& memory, std::size_t nodes) {
  if (memory.bytes == 0) return limit_of_unknown;
  return std::max(memory.bytes / std::max<std::size_t>(nodes, 1) / MiB * MiB, limit_min);
}

std::uint64_t default_history_bytes(std::uint64_t quota_bytes) {
  return std::max(quota_bytes / 10 / KiB * KiB, 4 * KiB);
}

} // namespace troupe::config
