#pragma once

// The peer identity actor: forms the cluster once, or waits until this node is added to one, and from then on
// checks the identity of every node that connects. Local only.

#include "actors/messages/link_manager_messages.hpp"
#include "messages/local_message.hpp"

#include <caf/typed_actor.hpp>

#include <string>

namespace troupe {

/// From a link: the connection to the other node is up or down.
struct link_state {
  std::string address; ///< of the other node
  bool up = false;
  std::uint64_t serial = 0;   ///< counts the connections of this link
  incarnation_t process = {}; ///< at the other end
};

/// From a link.
struct handshake_received {
  std::string address; ///< of the sender
  raft::handshake_message message;
};

/// From a link: the process at the other end has received the message with this ping, so it was alive after
/// the message was sent.
struct link_answered {
  std::string address;
  std::uint64_t ping = 0; ///< link_send_handshake::ping
};

struct log_started {};

/// From raft: this feature level is in force. The answer is the level that node.id names: a lower one if the
/// disk is full.
struct level_in_force {
  feature_level level = feature_level_first;
};

/// From raft, when this node leads: the present process of this member runs on a disk that lost entries which
/// an earlier process had acknowledged. The process has to stop, and its folder must not take part again,
/// whichever node leads.
struct log_lost {
  node_id member_id;
  incarnation_t process;
};

/// From raft, when it learns that the cluster has formed, and after each change of the members.
struct members_known {
  raft::known_members known;
};

using peer_identity_actor = caf::typed_actor<
    // from the supervisor
    caf::reacts_to<links_ready>,
    // from the links
    caf::reacts_to<link_state>, caf::reacts_to<handshake_received>, caf::reacts_to<link_answered>,
    // from raft: the first entry is durable. Answered when node.id records that: from then on a missing log
    // is a lost log
    caf::replies_to<log_started>::with<log_started>,
    // from raft, which writes and sends nothing of that level before the answer
    caf::replies_to<level_in_force>::with<level_in_force>,
    // from raft
    caf::reacts_to<members_known>, caf::reacts_to<log_lost>,
    // from the ticker
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::link_state)
TROUPE_LOCAL_MESSAGE(troupe::handshake_received)
TROUPE_LOCAL_MESSAGE(troupe::link_answered)
TROUPE_LOCAL_MESSAGE(troupe::log_started)
TROUPE_LOCAL_MESSAGE(troupe::level_in_force)
TROUPE_LOCAL_MESSAGE(troupe::log_lost)
TROUPE_LOCAL_MESSAGE(troupe::members_known)
