#pragma once

// Connections for CAF's middleman, with TLS or without. CAF has a module for TLS, which is not used: it reads
// the files for each connection and ends the process when it cannot, keeps the reason of a failed handshake
// to itself, is busy as long as a client is silent during the handshake, and has one thread that connects to
// all peers.

#include "net/peers/client_frames.hpp"
#include "net/tls/credentials.hpp"

#include <caf/io/doorman.hpp>
#include <caf/io/network/multiplexer.hpp>
#include <caf/io/scribe.hpp>

#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace troupe::net {

/// Why a connection failed, for the side that has opened it. Thread-safe.
class tls_failure {
public:
  void set(std::string why);
  /// Empty if TLS did not fail, or if the other side does not speak TLS.
  std::string get() const;

private:
  mutable std::mutex lock_;
  std::string why_;
};

/// The client's side of a connection; takes over the connected TCP socket. `credentials` null: without TLS.
/// Null if the TLS handshake has failed already. `failure` may be read when the connection has ended.
/// The other side's certificate has to name `host`, a name or an IP address, unless that is empty.
caf::io::scribe_ptr new_scribe(caf::io::network::multiplexer& backend, int socket,
                               const tls_credentials* credentials, std::shared_ptr<tls_failure> failure,
                               const std::string& host = {});

/// Of one port. A further connection ends the oldest one that has not completed its TLS handshake, so that
/// strangers cannot use up the file descriptors.
inline constexpr std::size_t handshakes_max = 64;

/// Of the connections of a port that it does not trust. Further ones are closed at once, so that clients
/// leave file descriptors for the log.
inline constexpr std::size_t client_connections_max = 1'024;

enum class trusted_clients {
  none,
  members, ///< those with a certificate, or without TLS the processes of the node's user and of root
};

/// Accepts connections at this listening socket, which it takes over. `credentials` null: without TLS.
/// Each connection that is not trusted gets a copy of `filter`.
caf::io::doorman_ptr new_doorman(caf::io::network::multiplexer& backend, int socket,
                                 std::shared_ptr<const tls_credentials> credentials, client_frames filter,
                                 trusted_clients trusted);

} // namespace troupe::net
