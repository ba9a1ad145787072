#pragma once

// What a port demands of clients on other machines (docs/operate/security.md, "Who may connect").

#include <string_view>

namespace troupe {

/// A port has one for the clients on other machines. That of a client on this machine demands nothing, unless
/// the client is a proxy that passes on the request of another machine.
struct connection_guard {
  bool needs_token = false;         ///< even while access control is off
  bool refuses_credentials = false; ///< Tokens and passwords would travel without encryption.
  bool needs_token_if_forwarded = false;

  connection_guard for_own_machine() const { return {.needs_token_if_forwarded = needs_token}; }
  /// Call it on a request's own copy, for each header of the request.
  void note_header(std::string_view name) {
    if (needs_token_if_forwarded && is_added_by_proxies(name)) needs_token = true;
  }
  /// What the header says does not matter, since the proxy's client may have written it.
  static bool is_added_by_proxies(std::string_view name);

  friend bool operator==(const connection_guard&, const connection_guard&) = default;
};

} // namespace troupe
