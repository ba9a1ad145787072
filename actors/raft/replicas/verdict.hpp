#pragma once

// Decides what the hashes of the nodes at one log index prove. The functions have no side effects.

#include "base/entry.hpp"
#include "command/replicas.hpp"
#include "messages/peer_protocol.hpp"

#include <functional>
#include <map>

namespace troupe {

using node_predicate = std::function<bool(const node_id&)>;

/// Returns the state of each member by its hash; `answers` must have every member. A node is `not_compared`
/// without a hash of the most frequent hash version. It `agrees` if a majority of the voters has its hash, or
/// if no compared node has another; otherwise it `differs`. No further node is quarantined. One that is stays
/// so unless a majority has its hash, and its hash counts neither for nor against any node.
std::vector<replica_result> judge_hashes(const membership& members,
                                         const std::map<node_id, hash_answer>& answers,
                                         const node_predicate& is_quarantined);

/// Returns whether any node of the comparison differs or is quarantined.
bool has_difference(const comparison& done);
/// Returns whether the voters that agree are a majority of all voters.
bool has_majority(const membership& members, const comparison& done);

/// Returns the final result of a comparison that found a difference, and of the `second` that was to confirm
/// it. That is `first`, with its difference but no further quarantine, if the second found no difference.
/// Otherwise it is `second`, in which a node is quarantined if it differed from a majority both times.
comparison confirmed(const membership& members, const comparison& first, comparison second);

} // namespace troupe
