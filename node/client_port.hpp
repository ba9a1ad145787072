#pragma once

#include "actors/client_endpoint_actor.hpp"
#include "config/address.hpp"
#include "net/peers/middleman.hpp"

namespace troupe {

/// Opens the port for C++ clients that have a token. CAF delivers to any actor id of the system that a port
/// belongs to, so `system` is one of its own, with no other actor of the node. The endpoint ends with the
/// process. Errors as net::publish_port.
result<void> open_client_port(caf::actor_system& system, const config::address& at,
                              net::middleman_options middleman, client_endpoint_options options,
                              raft_actor raft);

} // namespace troupe
