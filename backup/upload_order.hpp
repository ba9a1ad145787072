#pragma once

// What a leader and its uploader tell each other.

#include "backup/commit_times.hpp"
#include "backup/contents.hpp"

namespace troupe::backup {

struct upload_options {
  std::int64_t every_ms = 0; ///< between full backups
  std::int64_t keep_ms = 0;
  std::int64_t idle_ms = 0; ///< the least time between two objects without entries
};

/// A snapshot file that is to become a full backup.
struct ordered_snapshot {
  index_t index; ///< at most upload_order::last
  term_t term;
  std::int64_t unix_ms = 0; ///< as archived::unix_ms
};

/// Upload the log up to `last`, which is committed and on this node's disk.
struct upload_order {
  cluster_id cluster;
  term_t term; ///< in which this node leads
  index_t last;
  revision_t revision;
  std::int64_t unix_ms = 0; ///< as archived::unix_ms
  /// Wall time less log time, now.
  std::int64_t log_time_offset_ms = 0;
  commit_times times = {};
  std::optional<ordered_snapshot> snapshot = {};
  bool disk_full = false;      ///< a full backup is given up, because its open file holds space
  revision_t reported = {};    ///< as restorable, by this leader or an earlier one
  std::int64_t doubted_ms = 0; ///< a node whose data differs may have made the full backups until then
  bool is_last = false;  ///< the node stops, and may no longer lead. Without `last` there is nothing to do
  bool is_flush = false; ///< the target is listed again, and idle_ms does not count
  /// The target has reached this entry before, so one that does not is the wrong place. 0: an archive may
  /// begin.
  index_t reached = {};
};

struct upload_report {
  std::optional<archived> newest = {}; ///< the end of the newest span; none: unknown, or there is none
  std::int64_t full_unix_ms = 0;
  std::optional<index_t> needed_after = {}; ///< the log after this entry is still needed; none: unknown
  bool wants_snapshot = false;
  std::string problem = {};
  std::string removal_problem = {}; ///< uploads go on, and the archive grows
  bool is_current = false;          ///< the last upload has worked, and `newest` can be restored
  bool awaits_full = false;         ///< a full backup is under way, and nothing else fails
};

} // namespace troupe::backup
