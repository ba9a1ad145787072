#pragma once

// Messages of the snapshotter, which writes, sends and receives snapshot files on its own thread. Local only.

#include "actors/messages/storage_messages.hpp"
#include "command/request.hpp"
#include "messages/local_message.hpp"
#include "raft/output.hpp"

#include <caf/typed_actor.hpp>

#include <string>

namespace troupe {

/// Writes a snapshot of the applied state. Only one is written at a time; its report also answers the
/// triggers that arrive meanwhile.
struct snapshot_trigger {
  bool keep_only_newest =
      false; ///< the disk is full: keep only the newest snapshot, before and after writing
  bool is_sparse = false;
};

/// A snapshot is durable, or could not be written.
struct snapshot_report {
  bool ok = false;
  snapshot_meta meta;
  std::uint64_t bytes = 0;
  std::string why_not;
  bool disk_full = false; ///< there was no space for the snapshot
  bool is_sparse = false;
  bool is_about_values = false; ///< tend_values found the disk full, and no snapshot has ended
};

/// Answers a raft::snapshot_request with a part of the newest snapshot file.
struct snapshot_piece {
  raft::snapshot_request request;
  bool ok = false;
  snapshot_meta meta;
  std::uint64_t total_size = 0;
  std::string bytes;
  bool done = false;
};

/// Answers a raft::incoming_chunk.
struct chunk_stored {
  snapshot_meta meta;
  std::uint64_t end = 0; ///< bytes of the file that are stored
  bool ok = false;       ///< false: the transfer must restart
};

/// The last chunk has arrived, the file was verified, and the storage actor holds its state.
struct snapshot_received {
  snapshot_meta meta;
  std::int64_t leader_time_ms = 0; ///< largest leader time in that state
  storage_facts facts;             ///< of that state
  std::uint64_t bytes = 0;         ///< of its file
};

/// The file of a backup is closed when nobody has read it for so long.
inline constexpr std::int64_t backup_silence_ms = 60'000;

/// Answers a client's backup_request with a part of a snapshot file, or refuses it.
struct backup_read {
  answer_sink_actor caller;
  std::uint64_t id = 0; ///< the caller's request id
  backup_request request;
  deadline silent; ///< when the file is closed unless another part is read
};

/// Closes the files of backups that are silent. Sent once a second while there may be any.
struct close_silent {
  std::int64_t now_ms = 0; ///< of the last tick
};

/// Verifies the next part of the newest snapshot and of the values on disk, in an endless round.
struct verify_snapshot_part {
  std::size_t bytes = 0;
};

/// A read of the newest snapshot found it damaged. Nothing is sent from it any more, and the next trigger
/// writes a snapshot even if nothing was applied since.
struct snapshot_damaged {};

/// Writes and erases some of the values on disk.
struct tend_values {
  bool disk_full = false;
  std::shared_ptr<const void> ticket; ///< shows the sender that the message is still waiting
};

/// Writes the file `diverged`, or removes it (storage/folder/divergence_file.hpp).
struct record_divergence {
  replica_state state = replica_state::agrees;
};

using snapshotter_actor = caf::typed_actor<
    // from raft; answered by snapshot_report
    caf::reacts_to<snapshot_trigger>,
    // from raft; answered by snapshot_piece
    caf::reacts_to<raft::snapshot_request>,
    // from raft; answered by chunk_stored, and by snapshot_received after the last one
    caf::reacts_to<raft::incoming_chunk>,
    // from raft; answered to the caller
    caf::reacts_to<backup_read>,
    // from raft
    caf::reacts_to<close_silent>, caf::reacts_to<verify_snapshot_part>, caf::reacts_to<record_divergence>,
    caf::reacts_to<tend_values>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::snapshot_trigger)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_report)
TROUPE_LOCAL_MESSAGE(troupe::raft::snapshot_request)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_piece)
TROUPE_LOCAL_MESSAGE(troupe::raft::incoming_chunk)
TROUPE_LOCAL_MESSAGE(troupe::chunk_stored)
TROUPE_LOCAL_MESSAGE(troupe::backup_read)
TROUPE_LOCAL_MESSAGE(troupe::close_silent)
TROUPE_LOCAL_MESSAGE(troupe::tend_values)
TROUPE_LOCAL_MESSAGE(troupe::verify_snapshot_part)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_damaged)
TROUPE_LOCAL_MESSAGE(troupe::record_divergence)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_received)
