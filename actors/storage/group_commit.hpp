#pragma once

// Group commit: the batches of the Raft actor are staged in their order, and one sync makes all of them
// durable.

#include "actors/messages/wal_writer_messages.hpp"
#include "actors/storage/disk_health.hpp"
#include "storage/log/wal.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <span>

namespace troupe {

/// Belongs to the WAL writer and its thread. When the disk is full, entries wait here, and so do the entries
/// of all later batches, which keeps their order. Hard states do not wait, so a node can vote while its
/// entries wait (raft/durability.hpp says why this is safe). The Raft core limits uncommitted entries, and so
/// the waiting ones.
class group_commit {
public:
  /// `log` and `disk` must outlive the object. `last_term` is the term of the last entry in the log.
  group_commit(storage::wal& log, disk_health& disk, term_t last_term);

  /// Stages a batch, or lets it wait for disk space. Any error means that the node must stop.
  result<void> add(raft::persist_batch& batch);
  /// Stages the waiting batches as far as there is space now. Errors as for add().
  result<void> retry();
  bool has_waiting() const { return !waiting_.empty(); }

  /// Stages the removal of the whole log, because a snapshot from the leader was installed. disk_full: there
  /// is not even space for this.
  result<void> reset(const snapshot_meta& meta);
  /// Makes all staged records durable. Returns nothing if they contain neither a whole batch nor a hard
  /// state.
  result<std::optional<persisted_notice>> sync();

private:
  result<void> save_state();
  result<void> stage(raft::persist_batch& batch);
  result<void> stage_entries(raft::persist_batch& batch);
  result<void> append(std::span<const entry> entries);

  storage::wal& log_;
  disk_health& disk_;
  std::deque<raft::persist_batch> waiting_;
  std::optional<hard_state> unsaved_; ///< the newest hard state, while there is no space even for it
  bool state_saved_ = false;          ///< a hard state was staged since the last notice
  std::uint64_t last_added_ = 0;      ///< number of the last batch
  std::uint64_t last_staged_ = 0;     ///< number of the last staged batch; 0: none since the last notice
  term_t last_term_;                  ///< of the last staged entry
};

} // namespace troupe
