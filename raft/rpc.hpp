#pragma once

// The messages between consensus cores. raft/rpc_archive.hpp has the encoding.
//
// The network may lose, repeat, delay and reorder messages, but must not change or invent them. Every message
// carries its sender's term, except the two pre-vote messages: they carry the term of the planned election.

#include "base/compiled_variant.hpp"
#include "base/entry.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace troupe::raft {

/// Asks whether the receiver would vote for the sender in `term`. Never changes the receiver's term or vote
/// (dissertation §9.6).
struct pre_vote_request {
  term_t term; ///< the sender's term + 1
  index_t last_index;
  term_t last_term;

  friend bool operator==(const pre_vote_request&, const pre_vote_request&) = default;
};

struct pre_vote_response {
  term_t term; ///< granted: the term of the request; else the term of the receiver
  bool granted = false;

  friend bool operator==(const pre_vote_response&, const pre_vote_response&) = default;
};

/// RequestVote of the paper, §5.2 and §5.4.1.
struct vote_request {
  term_t term;
  index_t last_index;
  term_t last_term;
  /// The leader told the sender to campaign (timeout_now). So the receiver may vote although it hears a
  /// leader (dissertation §4.2.3).
  bool transferred = false;

  friend bool operator==(const vote_request&, const vote_request&) = default;
};

struct vote_response {
  term_t term;
  bool granted = false;

  friend bool operator==(const vote_response&, const vote_response&) = default;
};

/// AppendEntries of the paper, §5.3. Without entries it is a heartbeat, a probe, or only announces the commit
/// index.
struct append_request {
  term_t term;
  index_t previous_index; ///< 0: matches every log
  term_t previous_term;
  index_t commit;
  std::uint64_t read_round = 0; ///< the newest read round of this leader (dissertation §6.4)
  bool acknowledge = true;      ///< false: the receiver answers only to refuse
  std::vector<entry> entries;   ///< contiguous, the first at previous_index + 1
  /// The lease promise: for so many microseconds from now on the receiver must not elect another leader,
  /// unless the leader transfers its leadership. The sender may answer reads by lease until then
  /// (dissertation §6.4.1). 0: no promise is needed.
  std::uint32_t lease_promise_us = 0;

  friend bool operator==(const append_request&, const append_request&) = default;
};

struct append_response {
  term_t term;
  bool accepted = false;
  /// Accepted: the receiver's log is durable and equal to the leader's up to this entry. Refused:
  /// previous_index of the request.
  index_t index;
  /// Refused: no entry after hint_index can match. hint_term is the term of that entry in the receiver's log,
  /// 0 if unknown.
  index_t hint_index;
  term_t hint_term;
  /// The newest one received in this term; the answer confirms this round and all earlier ones.
  std::uint64_t read_round = 0;

  friend bool operator==(const append_response&, const append_response&) = default;
};

/// One chunk of the leader's snapshot (paper §7).
struct install_snapshot {
  term_t term;
  snapshot_meta meta;
  std::uint64_t total_size = 0; ///< bytes of the whole snapshot
  std::uint64_t offset = 0;     ///< of this chunk
  std::string chunk;
  bool done = false; ///< the last chunk

  friend bool operator==(const install_snapshot&, const install_snapshot&) = default;
};

enum class install_status : std::uint8_t {
  receiving = 0, ///< send the chunk at next_offset
  installed = 1, ///< the receiver's state and log include `index`
  rejected = 2,  ///< the snapshot cannot be verified or stored: start again
};

struct install_snapshot_response {
  term_t term;
  index_t index; ///< of the snapshot
  std::uint64_t next_offset = 0;
  install_status status = install_status::receiving;

  friend bool operator==(const install_snapshot_response&, const install_snapshot_response&) = default;
};

/// ReadIndex: a follower asks the leader for the index that its state must have applied before it answers the
/// reads that it holds (dissertation §6.4).
struct read_index_request {
  term_t term;
  /// Chosen by the follower. The first one is random, so that no answer to an earlier process matches.
  std::uint64_t number = 0;

  friend bool operator==(const read_index_request&, const read_index_request&) = default;
};

struct read_index_response {
  term_t term;
  std::uint64_t number = 0;
  bool granted = false; ///< false: the receiver does not lead
  index_t index;

  friend bool operator==(const read_index_response&, const read_index_response&) = default;
};

/// Leadership transfer: the receiver campaigns at once, without a pre-vote (dissertation §3.10).
struct timeout_now {
  term_t term;

  friend bool operator==(const timeout_now&, const timeout_now&) = default;
};

using message = compiled_variant<pre_vote_request, pre_vote_response, vote_request, vote_response,
                                 append_request, append_response, install_snapshot, install_snapshot_response,
                                 read_index_request, read_index_response, timeout_now>;

/// A message and its receiver.
struct envelope {
  node_id to;
  message body;

  friend bool operator==(const envelope&, const envelope&) = default;
};

} // namespace troupe::raft
