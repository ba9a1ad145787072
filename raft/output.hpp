#pragma once

// The values that the consensus core and its driver exchange, apart from the messages to other nodes.

#include "base/entry.hpp"
#include "raft/event.hpp"
#include "raft/rpc.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::raft {

/// A new entry for the log. The core adds term, index and leader time.
struct proposal {
  entry_kind kind = entry_kind::command;
  proposal_id from;
  blob payload;
};

/// Why a proposal was refused. A refused proposal is not in the log and never will be.
enum class refusal {
  none,         ///< accepted; it may still get lost if the leader changes
  not_leader,   ///< status().leader may know the leader
  overloaded,   ///< settings::uncommitted_bytes_max
  transferring, ///< a leadership transfer is in progress; it ends soon
};

/// The result of a request for a leadership transfer.
enum class transfer_outcome {
  begun,      ///< it takes settings::election_ticks_min at most; status().transferee is set meanwhile
  leads,      ///< the requested node is the leader already
  not_leader, ///< this node is not the leader
  busy,       ///< a transfer to another node is in progress
  no_member,  ///< no member has this id
  no_voter,   ///< a learner
  unheard,    ///< the node is not heard or far behind; without a named node: all other voters are
};

/// Changes to write to the disk, in the order state, truncate_from, entries; a crash may leave any prefix.
/// Numbers are consecutive and start at 1. Batches become durable in the order of their numbers; several may
/// be unfinished at a time. One exception: a hard state may become durable before the changes in front of it,
/// but not before an earlier hard state.
struct persist_batch {
  std::uint64_t number = 0;
  std::optional<hard_state> state;
  std::optional<index_t> truncate_from; ///< first remove the log's entries from here on
  std::vector<entry> entries;           ///< contiguous with the end of the log
};

/// These reads may be answered from any state that has applied the entry `index`.
struct read_ready {
  std::vector<std::uint64_t> ids;
  index_t index;
};

/// Requests the entries lo..hi (both included) of the log on disk: as many as fit into bytes_max, at least
/// one.
struct load_request {
  node_id follower; ///< that they are for; empty: they are to be applied here
  index_t lo;
  index_t hi;
  std::size_t bytes_max = 0;

  friend bool operator==(const load_request&, const load_request&) = default;
};

/// Requests a chunk of a snapshot for a follower.
struct snapshot_request {
  node_id to;
  index_t index; ///< of the snapshot to continue. 0, or if it no longer exists: the newest one from offset 0
  std::uint64_t offset = 0;
  std::size_t bytes_max = 0;

  friend bool operator==(const snapshot_request&, const snapshot_request&) = default;
};

/// A chunk of a snapshot from the leader. Offset 0 starts a new snapshot and discards an unfinished one.
struct incoming_chunk {
  snapshot_meta meta;
  std::uint64_t total_size = 0;
  std::uint64_t offset = 0;
  std::string bytes;
  bool done = false; ///< the last chunk: verify and install the snapshot
};

/// A member whose disk lost entries that it had acknowledged as durable to this leader in this term. Only
/// this leader can know that: a later leader may have removed the same entries legitimately.
struct lost_log {
  node_id member_id;
  index_t acknowledged; ///< the last entry that a former process acknowledged
  index_t holds;        ///< the last entry that the present process can hold
  /// It is a read replica that has committed entries which this leader's log lacks. So the loss is that of
  /// the voters, and the two indexes mean nothing.
  bool is_ahead = false;

  friend bool operator==(const lost_log&, const lost_log&) = default;
};

/// Everything that the driver has to do since the last output. The fields may be handled in any order and
/// concurrently, except: batches are persisted in order; entries are applied in order; and `persist` is
/// written before the last chunk in `store_chunk` is installed, because that replaces the log.
struct output {
  /// Write and sync this, then call persisted(). Messages that depend on it are in a later output.
  std::optional<persist_batch> persist;
  /// To be sent at once.
  std::vector<envelope> messages;
  /// The next committed entries, contiguous and durable on this node. Apply them, then call applied().
  std::vector<entry> apply;
  std::vector<read_ready> reads;
  /// Reads without an answer: there is no leader, the leader changed, or there are too many reads. May be
  /// retried.
  std::vector<std::uint64_t> reads_failed;
  /// Answer each with loaded() or load_failed().
  std::vector<load_request> load;
  /// Answer each with snapshot_chunk(). If there is no snapshot, do not answer: the core repeats the request.
  std::vector<snapshot_request> snapshot_chunks;
  /// Store it, then call chunk_stored(). After the last chunk verify and install the snapshot, then call
  /// snapshot_installed() or snapshot_rejected().
  std::optional<incoming_chunk> store_chunk;
  /// These members must stop, and must not start on their folders again, because they must neither vote nor
  /// acknowledge entries. While this node is the leader of this term, it ignores them.
  std::vector<lost_log> lost_logs;
  /// Role, term or leader differ from the previous output.
  bool leadership_changed = false;
  /// For the log; at most events_max.
  std::vector<event> events;

  bool empty() const {
    return !persist && messages.empty() && apply.empty() && reads.empty() && reads_failed.empty() &&
           load.empty() && snapshot_chunks.empty() && !store_chunk && lost_logs.empty() &&
           !leadership_changed && events.empty();
  }
};

/// Identifies a log entry: entries with the same term and index are the same on all nodes. Ordered by term
/// first. index 0: unknown.
struct log_position {
  term_t term;
  index_t index;

  friend auto operator<=>(const log_position&, const log_position&) = default;
};

/// The members according to the log of one node. Empty if the node has no log.
struct known_members {
  membership newest; ///< in effect, perhaps not committed
  log_position newest_at;
  membership committed; ///< the newest one that this node knows to be committed
  log_position committed_at;
  log_position commit = {};   ///< This is the last entry that the node knows to be committed.
  bool is_only_voter = false; ///< Then no other node can have a committed entry that this one lacks.
  /// For each term in the part of the log that is not compacted, this has the first entry.
  std::vector<log_position> terms = {};

  friend bool operator==(const known_members&, const known_members&) = default;
};

enum class role_kind { follower, pre_candidate, candidate, leader };

std::string_view to_string(role_kind role);

/// The state of another member, as the leader knows it.
struct follower_status {
  node_id id;
  bool voter = true;
  index_t match; ///< its log is durable and equal to the leader's up to here, as it acknowledged
  std::uint64_t ticks_since_contact = 0; ///< since its last message
  bool snapshot = false;                 ///< it needs or receives a snapshot
  bool keeps_up = false;                 ///< if it is a learner, it may be promoted
  std::uint64_t read_round = 0;          ///< the newest one that it has answered
  /// The first log entry that it still needs. If that is compacted, it needs a newer snapshot.
  index_t needs;
  bool lost_log = false; ///< its disk lost acknowledged entries (struct lost_log): the leader ignores it
};

struct status {
  role_kind role = role_kind::follower;
  term_t term;
  node_id leader;     ///< empty: unknown
  node_id transferee; ///< empty: nobody
  index_t commit;
  index_t applied;
  index_t first_index; ///< of the log; last_index + 1 when the log is empty
  index_t last_index;
  index_t durable_index;
  membership members;
  index_t members_index;                  ///< the entry with `members`
  std::vector<follower_status> followers; ///< leader only
  std::uint64_t read_round = 0;           ///< leader only: the newest one. Numbers start again in each term
};

} // namespace troupe::raft
