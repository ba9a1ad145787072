#pragma once

// The health of a cluster, computed from a cluster_status: its state, the state of each member, and how many
// failures it tolerates. The command line and the HTTP interface both use it.

#include "command/request.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// A member is unreachable if the leader has not heard from it for this long.
inline constexpr std::int64_t unheard_after_ms = 2'000;
/// A member is behind if it lacks more committed entries than this. Fewer may just be in transit.
inline constexpr std::uint64_t behind_after_entries = 1'000;

enum class member_state {
  ok,
  behind, ///< reachable, but lacks more than behind_after_entries committed entries, or has not reached the
          ///< end of the log of one election time-out ago
  unreachable, ///< the leader has not heard from it
  catching_up, ///< a learner that is behind
  lost_log,  ///< its disk lost acknowledged entries: it does not count for majorities and has to be replaced
  disk_full, ///< reachable, but has no space for new log entries; its existing entries still count
  unknown,   ///< only the leader knows
  quarantined, ///< its state differs from that of the majority: it only votes, and has to be replaced
  memory_full, ///< a read replica that is at its memory limit, or whose indexes do not fit
};

/// "forming", "follower", "candidate", "leader", "learner"
std::string_view to_string(node_role role);
/// "ok", "behind", "unreachable", "catching up", "log lost", "disk full", "unknown", "quarantined", "memory
/// full"
std::string_view to_string(member_state state);

struct member_health {
  node_id id;
  member_state state = member_state::unknown;
  std::uint64_t lag = 0; ///< committed entries that it has not stored durably; 0 when unknown
};

enum class cluster_state {
  healthy,
  degraded,    ///< it works, but needs attention
  unavailable, ///< the asked node knows no leader, or the leader does not reach a majority
  unknown,     ///< the asked node is not the leader, which alone knows the state of the members
};

/// "healthy", "degraded", "unavailable", "unknown"
std::string_view to_string(cluster_state state);

struct health {
  cluster_state state = cluster_state::unavailable;
  std::uint32_t voters = 0;
  std::uint32_t voters_ok = 0;
  std::uint32_t tolerates = 0; ///< further voters that may fail; voters with a full disk count as failed
  std::uint64_t index_lag = 0; ///< revisions that are missing in the asked node's indexes
  std::vector<std::string> problems;
  std::vector<member_health> members; ///< in the order of the status
  std::string summary;                ///< one line: "healthy: 3 of 3 voters, tolerates 1 failure"
  std::string no_leader_reason;       ///< empty if the asked node knows a leader
};

health assess(const cluster_status& status);
/// As assess(), but a follower that has the leader's report judges the members by it.
health assess_with_leader(const cluster_status& status);

} // namespace troupe
