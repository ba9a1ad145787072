#pragma once

// Defaults that depend on the memory of the machine.

#include "config/config.hpp"

namespace troupe::config {

/// A quarter of one node's share of the memory, which is safe without a memory limit. History is sized by it.
std::uint64_t base_quota_bytes(const available_memory& memory, std::size_t nodes);
/// The default of limits.memory_quota_bytes. It is so large that `limit` stops writes first, if that protects
/// the node.
std::uint64_t default_quota_bytes(const available_memory& memory, std::size_t nodes, std::uint64_t limit);
/// The default of storage.value_cache_bytes. It is small, because the page cache has the values too.
std::uint64_t default_value_cache_bytes(std::uint64_t limit);
/// The default of limits.memory_limit_bytes: the share of one node.
std::uint64_t default_limit_bytes(const available_memory& memory, std::size_t nodes);
/// The default of storage.history_keep_bytes.
std::uint64_t default_history_bytes(std::uint64_t quota_bytes);

} // namespace troupe::config
