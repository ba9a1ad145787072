#pragma once

// Decides from one hello whether its sender may take part in this node's cluster.
// docs/internals/decisions/0007 says why the rules are safe. raft/peer_table.hpp applies them to all
// connected nodes.

#include "raft/handshake.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace troupe::raft {

/// How long a removed node still takes part after its removal is committed. The other nodes learn of the
/// commit in this time, and the request for the removal is answered, by the removed node itself if it was the
/// leader.
inline constexpr std::int64_t farewell_ms = 1'000;

struct hello_check {
  hello_verdict verdict = hello_verdict::accept;
  std::string sentence; ///< the reason, for people; empty with accept
  /// To be sent back: formed_membership to a member that does not know yet that the cluster has formed,
  /// hello_refused to a node that is refused.
  std::optional<handshake_message> reply;
};

/// Precondition: known.committed is not empty. `level`: in force in the cluster, as far as this node knows.
/// A node that knows that level but not `floor` is refused without a reply. It would exit on one, so the
/// first upgraded node would stop all others.
hello_check check_hello(const known_members& known, const hello& greeting,
                        feature_level level = feature_level_first, feature_level floor = feature_level_first);

/// The refusal for a member whose disk lost entries that the member had acknowledged.
hello_check refuse_lost_log(const known_members& known, const hello& greeting);

/// The same members, without the storage id of this one.
membership without_storage(membership members, const node_id& id);

/// The member with the id and the storage id of `who`; null: there is none.
const member* find_storage(const membership& members, const member& who);

} // namespace troupe::raft
