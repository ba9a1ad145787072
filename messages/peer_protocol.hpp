#pragma once

// Network protocol between the nodes of a cluster. As with clients, the body is one byte string in our own
// bounded encoding, inside a frame that names sender and receiver. CAF's node and actor ids may repeat after
// a restart, so every message carries the cluster, both ends, the sender's incarnation and the number of its
// connection.

#include "base/compiled_variant.hpp"
#include "base/entry.hpp"
#include "base/feature_level.hpp"
#include "base/result.hpp"
#include "command/request.hpp"
#include "messages/lease_times.hpp"
#include "raft/handshake.hpp"
#include "raft/output.hpp"
#include "raft/rpc.hpp"

#include <caf/meta/type_name.hpp>

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace troupe {

/// Version of link_hello, link_frame and link_ack. The contents of frames are versioned by the feature level.
inline constexpr std::uint16_t peer_protocol_version = 4;

/// Opens a link. The dialing side sends it together with its own handle and gets the other side's in return.
struct link_hello {
  std::uint16_t version = peer_protocol_version;
  std::string from; ///< peer address of the sender, normalised as config/address.hpp does
  std::string to;   ///< the address that was dialed
  std::uint64_t incarnation = 0;
  std::uint64_t connection = 0; ///< number of this dial, increasing within an incarnation
};

/// A batch of peer messages, a slice of one (messages/slices.hpp), or one handshake message
/// (raft/handshake.hpp).
struct link_frame {
  std::uint64_t incarnation = 0;  ///< of the sender
  std::uint64_t connection = 0;   ///< number assigned by the dialing side
  std::uint64_t number = 0;       ///< counts the frames of this connection and direction, from 1
  std::uint64_t acknowledged = 0; ///< acknowledges frames of the other direction, as link_ack::number does
  std::uint64_t cluster_high = 0;
  std::uint64_t cluster_low = 0; ///< both 0: a handshake message, which names the cluster itself
  std::string from;              ///< node id of the sender; empty with a handshake message
  std::string to;                ///< node id of the receiver; empty with a handshake message
  std::string payload;
};

/// Acknowledges that the receiver has processed all frames up to this one, which moves the sender's window.
/// Sent only when no frame in the other direction can carry the acknowledgement.
struct link_ack {
  std::uint64_t incarnation = 0; ///< of the sender of this acknowledgement
  std::uint64_t connection = 0;
  std::uint64_t number = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, link_hello& x) {
  return f(caf::meta::type_name("troupe::link_hello"), x.version, x.from, x.to, x.incarnation, x.connection);
}
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, link_frame& x) {
  return f(caf::meta::type_name("troupe::link_frame"), x.incarnation, x.connection, x.number, x.acknowledged,
           x.cluster_high, x.cluster_low, x.from, x.to, x.payload);
}
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, link_ack& x) {
  return f(caf::meta::type_name("troupe::link_ack"), x.incarnation, x.connection, x.number);
}

/// Forwards proposals from a follower to the leader. Each contains its proposal id, so the follower answers
/// its clients when it applies the entries itself.
struct forward_proposals {
  term_t term; ///< the term in which the follower knows this leader
  std::vector<raft::proposal> proposals;
};

/// The resource that a leader lacks for a write.
enum class resource_limit : std::uint8_t { none = 0, disk = 1, memory = 2 };

/// The receiver has not appended these proposals and never will, so the follower may propose them again
/// elsewhere.
struct forward_refusal {
  incarnation_t process;              ///< incarnation of the process that proposed them
  std::vector<std::uint64_t> numbers; ///< number in each proposal id
  raft::refusal why = raft::refusal::not_leader;
  resource_limit of = resource_limit::none; ///< with refusal::overloaded: the resource that is short; none:
                                            ///< too much is in flight
};

/// Health of a node as far as it matters to the others. Sent when it changes and repeated periodically while
/// the disk is full; from feature level 2 on always repeated periodically.
struct peer_health {
  bool disk_full = false; ///< the node is no suitable target of a leadership transfer
  /// The logical bytes for which the node has memory. The leader uses the smallest value of all voters. Sent
  /// from feature level 2 on; 0: unknown.
  std::uint64_t memory_quota = 0;
  std::optional<node_report> report = {}; ///< sent from feature level 11 on
};

/// Forwards a request for a leadership transfer to the leader of this term. `to` is the transferee; empty:
/// the leader chooses one. There is no answer: the follower waits for a new leader.
struct forward_transfer {
  term_t term;
  node_id to;
};

/// Forwards a request for a membership change to the leader, which answers with member_answer.
struct forward_member {
  incarnation_t process;    ///< incarnation of the calling process
  std::uint64_t number = 0; ///< request number, chosen by the caller
  std::uint32_t timeout_ms = 0;
  member_request change;
};

/// The result of forward_member. If the answer is lost, the caller reports an unknown outcome.
struct member_answer {
  incarnation_t process;
  std::uint64_t number = 0;
  std::variant<member_result, refusal> outcome;
};

/// Forwards the renewal of leases to the leader. Sent from feature level 6 on.
struct forward_renewal {
  incarnation_t process;    ///< incarnation of the calling process
  std::uint64_t number = 0; ///< chosen by the caller
  std::vector<lease_id> leases;
  user_id leases_of = {}; ///< those of other users are left out; 0: none is. From feature level 7 on
  caller_id author = {};  ///< whose rights the leader checks again. From feature level 8 on
};

/// The leader has counted the time of these leases anew. Those that exist after the entry `index` are
/// renewed.
struct renewal_counted {
  incarnation_t process;
  std::uint64_t number = 0;
  index_t index;
  /// Nothing was counted: by the leader's access table, which the entry `index` made, the author has other
  /// rights. From feature level 8 on.
  bool rights_differ = false;
};

/// Asks the leader how much time leases have left. Sent from feature level 9 on.
struct lease_times_request {
  incarnation_t process;        ///< incarnation of the calling process
  std::uint64_t number = 0;     ///< chosen by the caller
  std::vector<lease_id> leases; ///< empty: those after `after`, as in lease_query
  lease_id after;
  user_id leases_of = {}; ///< those of other users are left out; 0: none is
};

/// Answers lease_times_request. `index` is a read index.
struct lease_times_answer {
  incarnation_t process;
  std::uint64_t number = 0;
  index_t index;
  lease_times times;
};

// The following messages are sent between nodes that know feature level 17.

/// From the leader, once a second.
struct backup_progress {
  backup_status status;
  index_t needed_after;    ///< the archive may still need the entries after this one
  std::string key_id = {}; ///< of the sender's key; empty: it has none
};

/// Asks the leader for a comparison of the replicas. Repeated until a hash_order comes.
struct forward_verify {};

/// The term of the leader that makes a comparison, and how many it has begun.
struct comparison_id {
  term_t term;
  std::uint64_t number = 0;

  friend bool operator==(const comparison_id&, const comparison_id&) = default;
};

/// From the leader, before any entry after `index`: hash the state when that entry is applied.
struct hash_order {
  comparison_id of;
  index_t index;
};

struct hash_answer {
  comparison_id of;
  index_t index;
  std::uint32_t version = 0; ///< storage::state_hash_version
  std::string hash;          ///< empty: there is none
  std::string why_not;
};

struct comparison_done {
  comparison_id of;
  comparison result;
};

/// From every node, once a second.
struct replica_report {
  replica_state state = replica_state::agrees;
  std::int64_t compared_unix_ms = 0;
};

// These two are sent between nodes that know feature level 18.

/// A flush_request, for the leader. Repeated until flush_done comes.
struct forward_flush {
  incarnation_t process;
  std::uint64_t number = 0;

  friend bool operator==(const forward_flush&, const forward_flush&) = default;
};

struct flush_done {
  forward_flush of;
  revision_t revision;
  std::string problem; ///< empty: the archive reaches `revision`
};

/// A voter sends this when committed entries begin to wait for it, and when they no longer do. It is sent
/// between nodes that know feature level 24.
struct apply_backlog {
  bool exists = false;
};

using peer_message =
    compiled_variant<raft::message, forward_proposals, forward_refusal, forward_transfer, peer_health,
                     forward_member, member_answer, forward_renewal, renewal_counted, lease_times_request,
                     lease_times_answer, backup_progress, forward_verify, hash_order, hash_answer,
                     comparison_done, replica_report, forward_flush, flush_done, apply_backlog>;

/// Encodes a batch at a feature level that the receiver must know. The first byte is the level.
std::string encode_peer_messages(const std::vector<peer_message>& batch,
                                 feature_level level = feature_level_first);
/// errc::foreign: encoded at a level above `known`; errc::corrupt: invalid bytes.
result<std::vector<peer_message>> decode_peer_messages(std::string_view bytes,
                                                       feature_level known = feature_level_newest);
/// Likewise. `level`: that both sides know; the first one until the other side has said which it knows.
std::string encode_handshake(const raft::handshake_message& m, feature_level level = feature_level_first);
result<raft::handshake_message> decode_handshake(std::string_view bytes,
                                                 feature_level known = feature_level_newest);

} // namespace troupe
