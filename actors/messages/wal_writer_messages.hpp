#pragma once

// Messages of the WAL writer, which owns the log files and writes them on its own thread. Batches that arrive
// during one fdatasync share the next. Local only.

#include "base/duration_histogram.hpp"
#include "messages/local_message.hpp"
#include "messages/tick.hpp"
#include "raft/output.hpp"

#include <caf/typed_actor.hpp>

namespace troupe {

/// All batches up to `number` are durable, and the hard states of all batches up to `state_number`. The
/// second can be larger, because hard states do not wait for disk space together with earlier entries.
struct persisted_notice {
  std::uint64_t number = 0; ///< 0: no batch since the last notice
  term_t term;              ///< of the last log entry at that time
  index_t index;            ///< of the last log entry at that time
  std::uint64_t state_number = 0;
};

/// A snapshot is durable: entries below first_kept may be removed.
struct log_compaction {
  snapshot_meta meta;
  index_t first_kept;
};

/// A snapshot from the leader replaces the whole log, which continues after it.
struct log_reset {
  snapshot_meta meta;
};
struct log_reset_done {
  snapshot_meta meta;
};

/// This entry is committed, and durable on this node: the watermark may say so.
struct log_committed {
  raft::log_position entry;
};

/// This segment is damaged, so nothing more is to be appended to it.
struct seal_segment {
  std::uint64_t sequence = 0;
};

/// There was no space for a snapshot: the log releases its reserve.
struct release_log_reserve {};

/// Sent to the Raft actor after the start and when it changes; a change of `bytes`, `space` or `syncs` alone
/// is sent with the next tick.
struct log_health {
  bool disk_full = false; ///< the next segment could not be allocated: accept no writes that need more space
  bool room = false;      ///< the disk is full, but the log can still append small entries within its reserve
  std::uint64_t bytes = 0;    ///< size of the log on disk
  index_t first;              ///< oldest entry in the log
  std::uint64_t space = 0;    ///< free bytes on the disk
  std::uint64_t capacity = 0; ///< size of the disk in bytes; 0: not known
  duration_histogram syncs;   ///< how long writing and syncing the log took, since the start
};

using wal_writer_actor = caf::typed_actor<
    // from raft, in the order of their numbers; answered by persisted_notice, one for several batches
    caf::reacts_to<raft::persist_batch>,
    // from raft
    caf::reacts_to<log_compaction>,
    // from raft; answered by log_reset_done
    caf::reacts_to<log_reset>,
    // from raft
    caf::reacts_to<release_log_reserve>, caf::reacts_to<log_committed>, caf::reacts_to<seal_segment>,
    // to itself: write and sync the staged records
    caf::reacts_to<struct flush_log>,
    // from the ticker: try again to allocate disk space after the disk was full, and write the watermark
    caf::reacts_to<tick>>;

struct flush_log {};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::raft::persist_batch)
TROUPE_LOCAL_MESSAGE(troupe::persisted_notice)
TROUPE_LOCAL_MESSAGE(troupe::log_compaction)
TROUPE_LOCAL_MESSAGE(troupe::log_reset)
TROUPE_LOCAL_MESSAGE(troupe::log_reset_done)
TROUPE_LOCAL_MESSAGE(troupe::log_health)
TROUPE_LOCAL_MESSAGE(troupe::release_log_reserve)
TROUPE_LOCAL_MESSAGE(troupe::log_committed)
TROUPE_LOCAL_MESSAGE(troupe::seal_segment)
TROUPE_LOCAL_MESSAGE(troupe::flush_log)
