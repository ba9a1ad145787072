#pragma once

// The client endpoint: the actor that a node publishes on its peer port (messages/node_port.hpp).

#include "actors/messages/link_manager_messages.hpp"
#include "messages/node_port.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"

#include <caf/typed_actor.hpp>

namespace troupe {

using client_endpoint_actor = node_port_actor::extend<
    // from the supervisor
    caf::reacts_to<links_ready>,
    // from the Raft actor, the storage actor and the indexer
    caf::reacts_to<answer_batch>>;

} // namespace troupe
