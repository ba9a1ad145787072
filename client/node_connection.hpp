#pragma once

// The actor behind client/store_actor.hpp: connects to the client endpoint of one node, and to another node
// when the connection is lost. All decisions about requests are in client/call_tracker.hpp.
//
// Besides messages/client_protocol.hpp, client/ uses messages/dialer.hpp and net/peers/middleman.hpp: CAF's
// middleman must never dial an address that may not answer, and clients avoid that in the same way as nodes.

#include "client/address_book.hpp"
#include "client/store_actor.hpp"
#include "messages/client_protocol.hpp"
#include "messages/dialer.hpp"

#include <caf/all.hpp>

#include <chrono>
#include <vector>

namespace troupe::client {

/// Requests that arrive within one turn are sent in one message.
using connection_actor = store_actor::extend<
    // answers to requests, from the node
    caf::reacts_to<client_answers>,
    // from itself: all requests of this turn have arrived
    caf::reacts_to<caf::flush_atom>,
    // from itself: timer
    caf::reacts_to<caf::tick_atom>>;

struct connection_options {
  std::vector<address> seeds; ///< not empty
  /// Index of the first seed to try, so that many clients do not all choose the same node.
  std::size_t first_seed = 0;
  bool prefer_leader = true; ///< as in client_options
  std::chrono::milliseconds timeout{10'000};
  std::string token = {}; ///< as in client_options
};

/// Spawns an event-based actor, which ends `dialer` when it ends.
connection_actor spawn_connection(caf::actor_system& system, connection_options options, dialer_actor dialer);

} // namespace troupe::client
