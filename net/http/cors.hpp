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
  /// As config::http_settings::cors_origins.
  std::vector<std::string> origins;
  /// "*" counts only with it: every page could otherwise read and write everything.
  bool access_control = false;

  bool allows(std::string_view origin) const;
  /// Appends the header lines of a response. `allowed`: the request's Origin if allows() it, otherwise empty.
  void append_headers(std::string& out, std::string_view allowed) const;

  friend bool operator==(const cors_policy&, const cors_policy&) = default;
};

/// The answer to the preflight request of an allowed origin. It is the same for every route, so that a page
/// can read the error of a wrong one.
http_response preflight_response();

} // namespace troupe::net
