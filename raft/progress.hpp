#pragma once

// What a leader knows about another member, and how much it may send to it.

#include "base/entry.hpp"
#include "raft/output.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace troupe::raft {

/// Messages sent and not yet acknowledged, bounded in number and bytes.
class inflight_window {
public:
  bool has_room(std::size_t messages_max, std::size_t bytes_max) const {
    return sent_.size() < messages_max && bytes_ < bytes_max;
  }
  void sent(index_t last, std::size_t bytes);
  void acknowledged(index_t match);
  void clear();

private:
  struct sent_message {
    index_t last;
    std::size_t bytes;
  };
  std::deque<sent_message> sent_;
  std::size_t bytes_ = 0;
};

/// The state of a snapshot transfer, one chunk at a time.
struct snapshot_transfer {
  enum class phase { idle, awaiting_chunk, awaiting_answer };
  phase state = phase::idle;
  index_t index; ///< of the snapshot; 0 until its first chunk has been read
  std::uint64_t offset = 0;
  unsigned ticks_in_phase = 0;
};

/// Whether a follower keeps up, measured in rounds (dissertation §4.2.1): a round ends when the follower has
/// all entries that the leader's log had when the round began.
struct catch_up_rounds {
  index_t goal; ///< end of the leader's log when this round began
  unsigned ticks = 0;
  bool keeps_up = false; ///< the last round and the present one have taken no longer than `ticks_max`

  void reached(index_t match, index_t last, unsigned ticks_max) {
    if (match < goal) return;
    keeps_up = ticks <= ticks_max;
    goal = last;
    ticks = 0;
  }
  void tick(unsigned ticks_max) {
    if (++ticks > ticks_max) keeps_up = false;
  }
};

/// Replication state of one member. Acknowledgements belong to the member's process: after a restart the new
/// process first has to prove that its disk still holds what the former one acknowledged (`unproven`).
/// Invariant: match < next.
struct progress {
  enum class mode {
    probe,   ///< it is unknown where its log agrees with the leader's: one message at a time
    stream,  ///< its log agrees up to next - 1, unless a message gets lost
    snapshot ///< the entries that it needs are compacted
  };

  mode state = mode::probe;
  bool voter = true;
  index_t match; ///< its log is durable and equal to the leader's up to here
  index_t next;  ///< the next entry to send
  index_t commit_sent;
  index_t awaited; ///< the last entry that this member forwarded: its clients wait until it is applied there
  bool commit_due = false; ///< a tick has passed since the commit index moved beyond commit_sent
  std::uint64_t round_sent = 0;
  std::uint64_t round_acknowledged = 0;
  std::uint64_t ticks_since_contact = 0; ///< since its last message
  bool silent = false;                   ///< no message for settings::election_ticks_min, at the last tick
  unsigned ticks_since_sent = 0;         ///< since the last message to it that requires an answer

  /// The last entry that its former process acknowledged in this term; 0: there was none, or the present
  /// process has proved that it holds the entry. Until then `match` is 0, and all answers but the proof are
  /// ignored.
  index_t unproven;
  /// The present process does not hold the entry: its disk lost durable entries. The leader sends nothing to
  /// it and ignores its answers.
  bool lost_log = false;

  bool is_read_replica = false;
  /// A new leader sends a read replica no entries before it has answered. If it then has one of this term,
  /// the voters have led the term before and forgotten it.
  bool awaits_first_answer = false;

  bool probe_sent = false; ///< the last probe is neither answered nor timed out
  /// Since the last probe was sent or postponed. Separate from ticks_since_sent, so that heartbeats and read
  /// rounds do not delay the repetition of a lost probe.
  unsigned ticks_since_probe = 0;
  index_t probe_last; ///< the last entry sent with the probe
  std::size_t probe_bytes = 0;

  catch_up_rounds rounds;
  inflight_window inflight;
  std::optional<load_request> loading; ///< unanswered; one at a time, even if no longer needed
  std::vector<entry> loaded;           ///< read from disk and not sent yet; at most one message
  snapshot_transfer transfer;

  void become_probe(index_t next_index);
  /// Probes after the last acknowledged entry. If there is none, probes at the end of the leader's log,
  /// `last`: the follower's refusal says where its log ends.
  void probe_again(index_t last);
  void become_stream();
  void become_snapshot();
  /// The member runs as a new process. `last`: the end of the leader's log.
  void restart(index_t last);
  bool is_proven() const { return !unproven && !lost_log; }
};

} // namespace troupe::raft
