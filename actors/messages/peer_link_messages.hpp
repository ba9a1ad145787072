#pragma once

// Messages between a link to another node and the other actors of this node. Local only;
// messages/peer_protocol.hpp has the messages between the two ends of a link.

#include "messages/local_message.hpp"
#include "messages/peer_protocol.hpp"
#include "messages/tick.hpp"

#include <caf/actor_control_block.hpp>
#include <caf/typed_actor.hpp>

#include <cstdint>
#include <vector>

namespace troupe {

/// Messages for the consensus core of the other node. Dropped when the link is down or its window is full.
struct link_send {
  std::vector<peer_message> messages;
  feature_level level = feature_level_first; ///< that the receiver knows
};

/// The identities of the two ends. The link drops consensus messages until it has them, and afterwards all
/// frames that name other nodes.
struct link_identity {
  cluster_id cluster;
  node_id self;
  node_id peer;             ///< empty: the other end does not take part any more
  storage_id storage = {};  ///< of the peer
  std::uint64_t serial = 0; ///< link_state::serial of the connection that was checked
};

/// A message that is sent before the identities are known. Dropped when the link is down or its window is
/// full.
struct link_send_handshake {
  raft::handshake_message message;
  feature_level level = feature_level_first; ///< that the other node knows
  /// Not 0: the link sends link_answered when the other node has received the message. The link waits for one
  /// ping at a time; a message with another one is sent, but not reported.
  std::uint64_t ping = 0;
};

/// One node's end of the link to another node.
using peer_link_actor = caf::typed_actor<
    // from the other node, through the port actor: opens a connection; the answer is this end's hello and
    // handle
    caf::replies_to<link_hello, caf::strong_actor_ptr>::with<link_hello, caf::strong_actor_ptr>,
    // from the other end
    caf::reacts_to<link_frame>,
    // from the other end
    caf::reacts_to<link_ack>,
    // from the Raft actor
    caf::reacts_to<link_send>,
    // from the peer identity actor
    caf::reacts_to<link_send_handshake>,
    // from the peer identity actor, when the other node is admitted or no longer is
    caf::reacts_to<link_identity>,
    // from the ticker
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::link_send)
TROUPE_LOCAL_MESSAGE(troupe::link_send_handshake)
TROUPE_LOCAL_MESSAGE(troupe::link_identity)
