#pragma once

// The actor that owns the write-ahead log. Spawned detached, because it blocks in fdatasync.

#include "actors/messages/supervisor_messages.hpp"
#include "actors/messages/wal_writer_messages.hpp"
#include "actors/storage/disk_health.hpp"
#include "actors/storage/group_commit.hpp"
#include "storage/log/wal.hpp"

#include <caf/all.hpp>

#include <memory>
#include <optional>

namespace troupe {

/// Group commit needs no timer. The actor stages each batch when it arrives, and syncs at once if its mailbox
/// is empty. Otherwise it sends itself one flush_log, unless one is there already. The mailbox is first-in
/// first-out, so all batches that arrived during the last sync are staged before the next flush_log is
/// handled.
struct wal_writer_state {
  static inline const char* name = "wal_writer";

  std::unique_ptr<storage::wal> log;
  std::optional<disk_health> disk;
  std::optional<group_commit> commits;
  supervisor_actor supervisor;
  caf::strong_actor_ptr raft;                ///< the sender of the last batch, which receives the notices
  std::optional<snapshot_meta> staged_reset; ///< a log_reset that the next sync makes durable
  bool flush_pending = false;                ///< flush_log is in the mailbox
  bool stopped = false;                      ///< the log has failed: nothing more is written
};
using wal_writer_pointer = wal_writer_actor::stateful_pointer<wal_writer_state>;

wal_writer_actor::behavior_type wal_writer_behavior(wal_writer_pointer self,
                                                    std::shared_ptr<std::unique_ptr<storage::wal>> log,
                                                    term_t last_term, supervisor_actor supervisor);

} // namespace troupe
