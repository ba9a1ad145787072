#pragma once

// What each node tells the others once a second, so that any of them can describe the whole cluster. Besides,
// the memory limit depends on it, whom a leader hands over to, and whether a model is replaced. Part of
// feature level 11.

#include "base/ids.hpp"
#include "command/embedding.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// What takes a node's resident memory; the rest is the program, bookkeeping and buffers. Part of feature
/// level 12.
struct memory_usage {
  std::uint64_t limit_bytes = 0; ///< 0: none, or not known
  std::uint64_t data_bytes = 0;  ///< the logical bytes that are in memory
  std::uint64_t text_index_bytes = 0;
  std::uint64_t vector_index_bytes = 0;
  std::uint64_t request_bytes = 0; ///< bodies and unread answers
  bool full = false;               ///< so close to the limit that the state must not grow
  bool index_missing = false;      ///< the search indexes do not fit

  friend bool operator==(const memory_usage&, const memory_usage&) = default;
};

/// Of a node with values on disk. Part of feature level 19.
struct value_usage {
  std::uint64_t logical_bytes = 0; ///< of the values and vectors that may leave the memory
  std::uint64_t disk_bytes = 0;
  std::uint64_t cache_bytes = 0; ///< with the values that are not written yet
  std::uint64_t cache_limit_bytes = 0;
  // Since the start.
  std::uint64_t hits = 0;
  std::uint64_t misses = 0;
  std::uint64_t failed_reads = 0;

  friend bool operator==(const value_usage&, const value_usage&) = default;
};

/// 0: not known.
struct node_usage {
  std::uint64_t disk_free_bytes = 0; ///< of the file system of the data directory
  std::uint64_t disk_size_bytes = 0;
  std::uint64_t log_bytes = 0;
  std::uint64_t resident_bytes = 0; ///< of the process
  memory_usage memory = {};
  bool disk_slow = false; ///< entries keep waiting a second or more for it. Part of feature level 12
  std::optional<value_usage> values = {};

  friend bool operator==(const node_usage&, const node_usage&) = default;
};

/// The members of member_status that only a leader knows.
struct member_progress {
  node_id id;
  index_t match;
  std::int64_t last_contact_ms = -1;
  bool keeps_up = false;
  bool lost_log = false;

  friend bool operator==(const member_progress&, const member_progress&) = default;
};

struct leader_view {
  index_t commit;
  std::vector<member_progress> members;

  friend bool operator==(const leader_view&, const leader_view&) = default;
};

struct node_report {
  node_usage usage;
  std::optional<leader_view> as_leader;
  std::optional<std::string> etcd_url = {}; ///< empty: it has no such port. From feature level 18 on
  /// Those that its configuration names, as they are at the level in force. None below feature level 31.
  std::optional<std::vector<embedding_model>> models = {};

  friend bool operator==(const node_report&, const node_report&) = default;
};

} // namespace troupe
