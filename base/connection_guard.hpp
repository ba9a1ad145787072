#pragma once

// What a port demands of clients on other machines (docs/operate/security.md, "Who may connect").

namespace troupe {

/// A port has one for the clients on other machines. That of a client on this machine demands nothing.
struct connection_guard {
  bool needs_token = false;         ///< even while access control is off
  bool refuses_credentials = false; ///< Tokens and passwords would travel without encryption.

  friend bool operator==(const connection_guard&, const connection_guard&) = default;
};

} // namespace troupe
