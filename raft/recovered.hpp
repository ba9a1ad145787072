#pragma once

// What a node found on its disk at its start: the initial state of the consensus core.

#include "base/entry.hpp"

#include <cstdint>
#include <vector>

namespace troupe::raft {

/// All of this must be durable: the log was synced before it was read. The first cores of a cluster start
/// with first_hard_state() and first_entry() (raft/bootstrap.hpp).
struct recovered {
  hard_state state;
  /// The newest snapshot, index 0 if there is none. The state machine has applied exactly the entries up to
  /// it.
  snapshot_meta snapshot;
  /// The terms of all log entries, ascending in index and term. Empty if the log is empty; else the first run
  /// starts at or before snapshot.index + 1.
  std::vector<term_run> terms;
  /// Of the log; snapshot.index if the log is empty, never less.
  index_t last_index;
  /// Any number of the newest entries up to last_index; settings::tail_bytes_max is a good size.
  std::vector<entry> tail;
  /// All memberships in log entries after the snapshot, ascending. The newest one is in effect; if its entry
  /// is truncated, the one before it is.
  std::vector<membership_at> memberships;
  /// The storage id of this node's folder. While the newest membership names another one for this node, it
  /// means an earlier folder, and this node does not campaign. None: only node ids are compared.
  storage_id storage;
  /// The largest leader time in the log and in the state of the snapshot.
  std::int64_t leader_time_ms = 0;
  /// Whether an earlier process of this node may have given a lease promise (raft/lease.hpp). False only for
  /// the process in which the cluster was formed.
  bool may_have_promised = true;
  /// The entries of this log up to here are known to be committed; at most last_index. The core returns them
  /// to be applied without waiting for a leader.
  index_t commit = {};
};

} // namespace troupe::raft
