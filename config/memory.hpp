#pragma once

// Defaults that depend on the memory of the machine.

#include "config/config.hpp"

namespace troupe::config {

/// The default of limits.memory_quota_bytes where `nodes` nodes share the memory: a quarter of it. The quota
/// counts logical bytes. With search indexes a node uses 2.0 bytes (texts of 1 KiB) to 2.7 bytes (texts of
/// 100 bytes) for each. The rest is for requests in progress, and for a follower that loads a new state while
/// it still has the old one.
std::uint64_t default_quota_bytes(const available_memory& memory, std::size_t nodes);
/// The default of limits.memory_limit_bytes: the share of one node.
std::uint64_t default_limit_bytes(const available_memory& memory, std::size_t nodes);
/// The default of storage.history_keep_bytes.
std::uint64_t default_history_bytes(std::uint64_t quota_bytes);

} // namespace troupe::config
