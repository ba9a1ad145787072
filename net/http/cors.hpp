#pragma once

// Cross-origin resource sharing (Fetch Standard, section 3.3): which pages of other origins may call a node,
// and the headers that tell the browser so. No answer allows credentials, so a browser adds neither cookies
// nor certificates of its user: a page has only the permissions of a token that it sends itself.

#include "net/http/message.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

struct cors_policy {
  /// The origins whose pages may call the node (config::http_settings::cors_origins). "*" stands for all.
  std::vector<std::string> origins;
  /// Whether access control is on. Without it "*" matches no origin, because every page could otherwise read
  /// and write everything.
  bool access_control = false;

  /// Returns whether pages of this origin may call the node. `origin` is the value of the header Origin, and
  /// is compared byte by byte. Returns false if it is empty.
  bool allows(std::string_view origin) const;
  /// Appends the CORS header lines of a response. `allowed` is the request's Origin if allows() accepts it,
  /// and otherwise empty; then only "Vary: Origin" is appended. Appends nothing if no origins are configured.
  void append_headers(std::string& out, std::string_view allowed) const;

  friend bool operator==(const cors_policy&, const cors_policy&) = default;
};

/// Returns the answer (204) to the preflight request of an allowed origin. It is the same for every path, so
/// that a page can read the error for a wrong one.
http_response preflight_response();

} // namespace troupe::net
