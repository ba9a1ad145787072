#pragma once

// What the node and the command line tell a user who lacks a token, or who has mistaken a prefix for a
// pattern.

#include "command/access.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// The detail of the refusal of a request without credentials. Each interface adds how to log in there.
inline constexpr std::string_view token_is_missing = "access control is on, and the request has no token";

// The details of the refusals by a connection_guard.
inline constexpr std::string_view serves_only_own_machine =
    "access control is off, so this node serves only its own machine, and nothing that a proxy has "
    "forwarded. "
    "Turn access control on there, or, if "
    "everybody on the network may read and write everything, start the node with TROUPE_TRUSTED_NETWORK=true "
    "([access] trusted_network)";
inline constexpr std::string_view credentials_need_tls =
    "this port has no TLS, so it refuses logins and tokens from other machines. Give it a certificate in "
    "[http.tls] or [etcd.tls], or, if a proxy encrypts for it, start the node with "
    "TROUPE_ALLOW_PLAINTEXT_CREDENTIALS=true ([access] allow_plaintext_credentials)";

/// The HTTP port of a node, which is where a password is exchanged for a token.
struct login_port {
  bool https = false;
  std::uint16_t number = 0;
};

/// The detail with which a client port refuses a request without a token. That is all it tells such a client,
/// so `troupe login` reads the HTTP port from it.
std::string client_port_needs_token(login_port port);
/// Returns nothing if the text lacks such a detail.
std::optional<login_port> login_port_in(std::string_view text);

/// Warns of each prefix that looks like a list or a pattern.
std::vector<std::string> prefix_warnings(const access_role& role);

} // namespace troupe
