#pragma once

// Protection of users whose browser can reach a node against web pages of other sites. Two attacks make such
// a browser send requests to the node, and the headers reveal both:
//
// DNS rebinding: the domain name of the page resolves to the address of the node, so the browser lets the
// page read the responses. The Host header has the name of the page. Cross-site request forgery: the page
// sends a request whose response it cannot read, but which may write. The headers Origin or Sec-Fetch-Site
// name the page.
//
// Pure functions of a list and of headers. Only add() and add_member() allocate.

#include "net/http/cors.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// The host names of a node. IP addresses, names without a dot, such as "localhost", and a missing Host
/// header always belong to the node, because no attacker can register such a domain.
class http_hosts {
public:
  /// Adds a name like "db.example.com", with its port unless that is 80 or 443: "db.example.com:8443",
  /// "[::1]:8000". Pages of this host and port may write. 127.0.0.1 and [::1] also add localhost.
  void add(std::string_view host);
  /// Adds the HTTP address of a member, as the cluster file or the log has it. When the member listens on all
  /// addresses of its machine, the host of its peer address is used. An invalid address adds nothing.
  void add_member(std::string_view http_address, std::string_view peer_address);

  /// Whether a Host header names this node. The port is ignored, because a proxy or a container may map it.
  bool serves(std::string_view host) const;
  /// Whether pages of `origin` may write: their host is that of the request's own Host header, `host`, or is
  /// in the list. False for an opaque origin ("null").
  bool trusts(std::string_view origin, std::string_view host) const;

  friend bool operator==(const http_hosts&, const http_hosts&) = default;

  cors_policy cors; ///< the pages of other origins that may call all the same

private:
  struct entry {
    std::string host;
    std::string port; ///< empty: 80 and 443

    friend bool operator==(const entry&, const entry&) = default;
  };
  std::vector<entry> entries_; ///< from the configuration and the members: some dozens at most
};

/// The host that the requests of one connection name, and whether it is this node. Clients send the same Host
/// header with every request, so the result is kept, and each further request costs one comparison of
/// strings.
class requested_host {
public:
  /// A domain name has at most 253 bytes; then come a colon and the port.
  static constexpr std::size_t bytes_max = 260;

  /// `hosts` must outlive this object. Call update() after they change.
  explicit requested_host(const http_hosts& hosts) : hosts_(hosts) {}

  void set(std::string_view host) {
    if (host != text_) look_up(host);
  }
  void update() { served_ = text_.size() < bytes_max && hosts_.serves(text_); }
  bool served() const { return served_; }
  const std::string& text() const { return text_; }
  const http_hosts& hosts() const { return hosts_; }

private:
  void look_up(std::string_view host);

  const http_hosts& hosts_;
  std::string text_;
  bool served_ = true;
};

/// Whether a request with this value of Sec-Fetch-Site may write: it comes from a page of the same origin, or
/// from no page.
constexpr bool is_own_site(std::string_view fetch_site) {
  return fetch_site == "same-origin" || fetch_site == "none";
}

/// The host and port of a request target in absolute form ("http://host:port/path"), which replace the Host
/// header (RFC 9112 §3.2.2). Empty for other forms.
std::string_view authority_of(std::string_view target);

} // namespace troupe::net
