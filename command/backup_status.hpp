#pragma once

// What nodes and clients say about backups and restores. Part of feature level 17.

#include "base/ids.hpp"

#include <cstdint>
#include <string>

namespace troupe {

/// Of the continuous backup, as the leader last reported it.
struct backup_status {
  std::string target;
  revision_t revision = {};            ///< the newest that can be restored
  std::int64_t restorable_unix_ms = 0; ///< the newest moment that can be restored; 0: none is known
  std::int64_t full_unix_ms = 0;       ///< of the newest full backup; 0: none is known
  std::string problem = {};            ///< why the last attempt failed; empty: it did not

  friend bool operator==(const backup_status&, const backup_status&) = default;
};

/// Tells a node that the caller is about to load a backup, for the audit log. It needs write permission on
/// some key. Answered with an empty query_result.
struct restore_notice {
  static constexpr std::size_t text_bytes_max = 1'024;

  std::string source; ///< the log shows text_bytes_max of it, and of the prefix
  revision_t revision;
  std::string prefix = {};
  bool replaces = false;

  friend bool operator==(const restore_notice&, const restore_notice&) = default;
};

/// Has the leader upload to the continuous backup now. Any node may be asked. Answered, when all earlier
/// writes can be restored, with a query_result that has the archived revision. Part of feature level 18.
struct flush_request {
  friend bool operator==(const flush_request&, const flush_request&) = default;
};

} // namespace troupe
