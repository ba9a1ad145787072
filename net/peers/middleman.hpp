#pragma once

// Configures the network middleman of CAF: heartbeats, mutual TLS, and a time-out for bytes without
// acknowledgement. The dialer connects to peers, so that the middleman never waits for an address that does
// not answer.

#include "base/result.hpp"
#include "messages/dialer.hpp"
#include "messages/node_port.hpp"
#include "net/tls/credentials.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace troupe::net {

struct middleman_options {
  std::shared_ptr<tls_credentials> tls; ///< null: connections are not encrypted
  std::chrono::milliseconds heartbeat{500};
  /// A connection that has received no bytes for this time is closed.
  std::chrono::milliseconds silence{2'000};
  /// TCP_USER_TIMEOUT: the connection ends when the peer acknowledges no bytes for this time. Otherwise the
  /// messages to a dead peer stay in memory.
  std::chrono::milliseconds unacknowledged{5'000};
  /// Time-out of looking up the name of a peer, and then of connecting to it.
  std::chrono::milliseconds connect{1'000};
  bool client_port = false; ///< the other side is not trusted (net/peers/client_frames.hpp)
  /// The dialer of a node connects to members: with TLS whatever names their certificates have, and without
  /// it only to those of its own user. That of a client checks the names, and no user.
  bool dials_members = false;
  bool actor_loop = false; ///< the actors run on the middleman's thread (net/peers/actor_loop.hpp)
};

/// Loads the middleman and sets its options. Call it after config.parse() and before the actor system is
/// created.
void configure_middleman(caf::actor_system_config& config, const middleman_options& options);

/// Opens the peer port and returns it; port 0 chooses a free one. errc::unavailable when it is in use.
result<std::uint16_t> publish_port(caf::actor_system& system, const node_port_actor& actor,
                                   const std::string& host, std::uint16_t port,
                                   const middleman_options& options);

/// Spawns a detached actor, which reads the TLS files for each connection. It waits for no other machine.
dialer_actor spawn_dialer(caf::actor_system& system, const middleman_options& options);

/// One actor of CAF serves all ports and connections of `system`, and nothing restarts it. Calls `ended`, on
/// CAF's network thread, when that actor ends.
void on_middleman_end(caf::actor_system& system, std::function<void(const std::string& why)> ended);

} // namespace troupe::net
