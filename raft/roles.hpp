#pragma once

// The state that belongs to a role. It is discarded when the role changes.

#include "base/ids.hpp"
#include "raft/lease.hpp"
#include "raft/progress.hpp"
#include "raft/read_index.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <variant>

namespace troupe::raft {

struct follower_role {
  index_t matched;              ///< the log equals that of this term's leader up to here, durable or not
  index_t acknowledged;         ///< the last entry acknowledged to the leader
  bool answer_due = false;      ///< an append request has to be answered
  std::uint64_t read_round = 0; ///< the newest one received in this term
  bool is_contradicted = false; ///< This read replica has committed entries that the leader's log lacks.
};

/// Collects pre-votes for the next term.
struct pre_candidate_role {
  std::set<node_id> granted;
  /// If this node was a candidate in the present term: its votes. Those of slow disks may still come.
  std::set<node_id> votes;
};

struct candidate_role {
  std::set<node_id> granted;
};

struct leader_role {
  explicit leader_role(std::int64_t lease_us) : read_lease(lease_us) {}

  /// A batch of proposals that is not committed and durable yet.
  struct uncommitted_batch {
    index_t last;
    std::size_t bytes;
  };

  index_t first_own; ///< the no-op at the start of this term
  std::map<node_id, progress> others;
  read_rounds reads;
  lease read_lease;
  bool lease_held = false; ///< at the last read
  unsigned ticks_since_round = 0;
  std::deque<uncommitted_batch> uncommitted;
  std::size_t uncommitted_bytes = 0;
  unsigned ticks_since_quorum_check = 0;

  node_id transferee;                 ///< the target of a leadership transfer; empty: there is none
  unsigned ticks_with_transferee = 0; ///< since the leadership transfer began
  /// Since timeout_now was sent to the transferee; none: it has to be sent, for the first time or again.
  std::optional<unsigned> ticks_since_told;
};

using role_state = std::variant<follower_role, pre_candidate_role, candidate_role, leader_role>;

} // namespace troupe::raft
