#pragma once

// What the hashes of the nodes at one log index prove. Pure.

#include "base/entry.hpp"
#include "command/replicas.hpp"
#include "messages/peer_protocol.hpp"

#include <functional>
#include <map>

namespace troupe {

using node_predicate = std::function<bool(const node_id&)>;

/// `answers` has every member. Only hashes of the most frequent version are compared. No further node is
/// quarantined, and the hash of one that is counts neither for nor against any node.
std::vector<replica_result> judge_hashes(const membership& members,
                                         const std::map<node_id, hash_answer>& answers,
                                         const node_predicate& is_quarantined);

bool has_difference(const comparison& done);
/// Whether the voters that agree are a majority.
bool has_majority(const membership& members, const comparison& done);

/// The result of a comparison that found a difference, and of the one that was to confirm it. A node is
/// quarantined if it differed from a majority both times.
comparison confirmed(const membership& members, const comparison& first, comparison second);

} // namespace troupe
