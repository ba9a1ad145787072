#pragma once

// The link manager, which owns the links of a node. Local only.

#include "actors/messages/peer_link_messages.hpp"
#include "messages/local_message.hpp"
#include "messages/tick.hpp"

#include <caf/typed_actor.hpp>

#include <map>
#include <set>
#include <string>

namespace troupe {

/// From the peer identity actor: links to these peer addresses are needed. Others end after a while.
struct wanted_peers {
  std::set<std::string> addresses;
};

using link_manager_actor = caf::typed_actor<
    // from another node's link, through the port actor: delegated to the link to the sender's address, which
    // is created if there is none
    caf::replies_to<link_hello, caf::strong_actor_ptr>::with<link_hello, caf::strong_actor_ptr>,
    // from the peer identity actor
    caf::reacts_to<wanted_peers>,
    // from the ticker; passed on to the links
    caf::reacts_to<tick>>;

/// The links of this node by the normalised address of the other node, and the link manager. Sent to the peer
/// identity actor after each change, and to the client endpoint, which needs only the manager, after the
/// manager was spawned.
struct links_ready {
  std::map<std::string, peer_link_actor> links;
  link_manager_actor manager = {}; ///< null: the links never change
};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::wanted_peers)
TROUPE_LOCAL_MESSAGE(troupe::links_ready)
