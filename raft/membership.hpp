#pragma once

// Changes of the membership, one member at a time (dissertation §4.1). docs/internals/decisions/0007 gives
// the reasons.

#include "base/entry.hpp"

#include <string>
#include <string_view>
#include <variant>

namespace troupe::raft {

/// Also the limit for a cluster file.
inline constexpr std::size_t members_max = 15;

/// A new member starts as a learner, whatever node.voter says: it does not vote until it has caught up
/// (§4.2.1).
struct add_learner {
  member node;

  friend bool operator==(const add_learner&, const add_learner&) = default;
};

struct promote_learner {
  node_id id;

  friend bool operator==(const promote_learner&, const promote_learner&) = default;
};

/// Removes a learner or a voter. A leader steps down when its own removal is committed (§4.2.2).
struct remove_member {
  node_id id;

  friend bool operator==(const remove_member&, const remove_member&) = default;
};

/// Changes the addresses of a member. Majorities do not change.
struct move_member {
  node_id id;
  std::string peer_address;
  std::string http_address;

  friend bool operator==(const move_member&, const move_member&) = default;
};

using membership_change = std::variant<add_learner, promote_learner, remove_member, move_member>;

/// Why a change was refused. A refused change is not in the log and never will be.
enum class change_refusal {
  none,         ///< accepted: in effect at once, and permanent when status().members_index is committed
  not_leader,   ///< status().leader may know the leader
  transferring, ///< a leadership transfer is in progress
  not_ready,    ///< the leader has not committed an entry of its own term yet
  in_progress,  ///< the previous change is not committed yet
  known,        ///< a member has this id, storage id or peer address already
  unknown,      ///< no member has this id
  voter,        ///< the member is a voter already
  behind,       ///< the learner is not heard, or has not caught up
  last_voter,   ///< no voter would be left
  unheard,      ///< the leader hears too few of the new voters to commit the change
  too_many,     ///< there are members_max members
  read_replica, ///< it never votes
};

std::string_view to_string(change_refusal why);

/// Applies the change, or leaves `members` unchanged and returns why they do not allow it.
change_refusal apply_change(membership& members, const membership_change& change);

} // namespace troupe::raft
