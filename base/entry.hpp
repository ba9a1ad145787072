#pragma once

// The values of the replicated log, shared by the consensus core, the log files and the key space.

#include "base/blob.hpp"
#include "base/ids.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe {

enum class entry_kind : std::uint8_t {
  noop = 0,       ///< a new leader's first entry (Raft dissertation §6.4); no payload, no revision
  command = 1,    ///< payload: an encoded command (command/codec.hpp)
  membership = 2, ///< payload: an encoded membership; no revision
};

/// Identifies a proposal: the process that proposed the entry, and its number for the request. Every node
/// that applies the entry compares the id with its own process and answers the request if it is its own; a
/// node that forwarded a request needs no answer from the leader. number == 0: nobody waits for the entry.
struct proposal_id {
  incarnation_t incarnation;
  std::uint64_t number = 0;

  friend bool operator==(const proposal_id&, const proposal_id&) = default;
};

/// One log entry. The payload is encoded once, on the node that receives the request; the leader adds the
/// other members.
struct entry {
  term_t term;
  index_t index;
  entry_kind kind = entry_kind::noop;
  /// Log time in milliseconds (raft/log_clock.hpp). It is no date, and never smaller than that of an earlier
  /// entry. Applying an entry may use no other clock.
  std::int64_t leader_time_ms = 0;
  proposal_id from;
  blob payload;

  friend bool operator==(const entry&, const entry&) = default;
  /// The bytes that an entry counts for in every limit stated in bytes: its payload and a flat charge.
  std::size_t cost() const { return payload.size() + 64; }
};

/// Must be durable before a vote, an acknowledgement or a message of a new term leaves the node (paper,
/// figure 2).
struct hard_state {
  term_t term;
  node_id vote; ///< empty: no vote in this term

  friend bool operator==(const hard_state&, const hard_state&) = default;
};

/// One node of the cluster as recorded in the log. `id` and `storage` together identify it; addresses may
/// change.
struct member {
  node_id id;
  storage_id storage;
  std::string peer_address; ///< host:port of the peer link
  std::string http_address; ///< host:port of the HTTP gateway
  bool voter = true;        ///< false: a learner, which receives the log but does not count for a majority

  friend bool operator==(const member&, const member&) = default;
};

/// The cluster as of some log entry. Members are sorted by id and ids are unique.
struct membership {
  cluster_id cluster;
  std::vector<member> members;

  const member* find(const node_id& id) const {
    for (auto& m : members)
      if (m.id == id) return &m;
    return nullptr;
  }
  bool is_voter(const node_id& id) const {
    const auto* found = find(id);
    return found != nullptr && found->voter;
  }
  std::size_t voters() const {
    std::size_t count = 0;
    for (const auto& m : members)
      count += m.voter ? 1 : 0;
    return count;
  }
  friend bool operator==(const membership&, const membership&) = default;
};

/// Log entries from `first` up to the next run have this term.
struct term_run {
  index_t first;
  term_t term;

  friend bool operator==(const term_run&, const term_run&) = default;
};

/// A membership and the index of the log entry that holds it.
struct membership_at {
  index_t index;
  membership members;

  friend bool operator==(const membership_at&, const membership_at&) = default;
};

/// Names the state after the entry at `index` was applied. index 0: the empty state before the first entry.
struct snapshot_meta {
  index_t index;
  term_t term;
  membership members; ///< the newest membership at or before index

  friend bool operator==(const snapshot_meta&, const snapshot_meta&) = default;
};

} // namespace troupe
