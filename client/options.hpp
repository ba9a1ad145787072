#pragma once

// How a client connects to a cluster. The same options serve the blocking client and the store actor.

#include <chrono>
#include <optional>
#include <string>

namespace troupe::client {

/// PEM files of the client's certificate and key, and of the authority that has signed the certificates of
/// the nodes.
struct tls_files {
  std::string certificate;
  std::string key;
  std::string authority;
};

struct client_options {
  /// Time from a request to its answer, to within 0.3 s. At least 1 ms, at most 10 minutes.
  std::chrono::milliseconds timeout{10'000};
  std::optional<tls_files> tls = {}; ///< nullopt: plain TCP
  /// Connect to the leader when it can be reached. Otherwise stay with the first node that was reached, which
  /// forwards requests.
  bool prefer_leader = true;
  /// Try the addresses in the given order instead of starting with a random one.
  bool in_order = false;
  /// Names the user (docs/operate/security.md). Client ports need one. With a token the client learns of no
  /// other nodes, so list them all. Without one, the client of a peer port may do everything.
  std::string token = {};
};

} // namespace troupe::client
