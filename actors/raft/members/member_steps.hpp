#pragma once

// Decides the next step of a request to change the members, from the newest membership and the state of the
// peers. A pure function; member_changes carries out the steps.

#include "actors/raft/members/connected_peers.hpp"
#include "command/request.hpp"
#include "raft/membership.hpp"

#include <string>
#include <variant>

namespace troupe {

/// The members are as requested.
struct change_done {};
/// Nothing can be done until something else changes. `why` is the reason for the caller if the deadline
/// passes.
struct change_waits {
  std::string why;
};
/// A majority has to confirm that this node still leads before the next step can be decided.
struct leader_unconfirmed {};

using member_step =
    std::variant<change_done, refusal, raft::membership_change, change_waits, leader_unconfirmed>;

/// The progress of a request.
struct change_progress {
  bool changed = false;          ///< a change that it asked for is committed
  bool leader_confirmed = false; ///< a majority has confirmed this leader since the request came
  bool member_answered = false;  ///< the member that it names has answered this leader since then
  /// The folder that the member to be replaced had when the request came; none: there was no such member.
  storage_id replaced = {};
};

member_step next_member_step(const member_request& what, const change_progress& so_far,
                             const membership& newest, const connected_peers& peers);

} // namespace troupe
