#pragma once

// An HTTP request and an HTTP response as plain values, without sockets, actors or parsers.

#include "base/blob.hpp"
#include "base/connection_guard.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

namespace troupe::net {

enum class http_method : std::uint8_t { get, head, put, post, del, patch, other };
inline constexpr std::size_t http_methods = 7;

/// As in a request; "other" for all that no route takes.
constexpr std::string_view to_string(http_method method) {
  constexpr std::array<std::string_view, http_methods> names{"GET",    "HEAD",  "PUT",  "POST",
                                                             "DELETE", "PATCH", "other"};
  return names[static_cast<std::size_t>(method)];
}

constexpr http_method method_named(std::string_view name) {
  auto method = http_method::get;
  while (method != http_method::other && to_string(method) != name)
    method = static_cast<http_method>(static_cast<std::uint8_t>(method) + 1);
  return method;
}

/// Whether a request with this method changes nothing (RFC 9110, section 9.2.1).
constexpr bool is_safe(http_method method) {
  return method == http_method::get || method == http_method::head;
}

/// Which page sent a request, according to the headers of the browser (net/http/hosts.hpp).
enum class http_sender : std::uint8_t {
  own,            ///< a page of this node or of an allowed origin, or no browser
  foreign_host,   ///< unknown: Host is not a name of this node
  foreign_origin, ///< a page of another site, by Origin
  foreign_site    ///< a page of another site, by Sec-Fetch-Site
};

/// A parsed request with the headers that routes use. Blanks around header values are removed. A list header
/// that occurs more than once is joined with ", ".
struct http_request {
  http_method method = http_method::get;
  std::string target; ///< percent-encoded, with the query
  std::optional<std::string> content_type;
  std::optional<std::string> content_encoding;
  std::optional<std::string> accept;
  std::optional<std::string> accept_encoding;
  std::optional<std::string> authorization;
  std::optional<std::string> if_match;
  std::optional<std::string> if_none_match;
  std::optional<std::string> idempotency_key;
  std::optional<std::string> last_event_id;
  std::optional<std::string> cluster; ///< Troupe-Cluster-Id
  bool requires_leader = false;       ///< Grpc-Metadata-Hasleader, of etcd's clients
  bool content_range = false;         ///< the body is said to be a part of something
  bool length_known = false;          ///< has a Content-Length or chunks; otherwise there is no body
  bool repeated_header = false;       ///< a header occurs more than once that must not
  http_sender sender = http_sender::own;
  connection_guard guard;
  std::optional<std::string> foreign;       ///< the Host or Origin that decided about `sender`
  std::string body;                         ///< at most server_limits::body_bytes_max, unless it is an upload
  std::shared_ptr<const void> upload_share; ///< see http_server::admit()
  std::string mcp_headers; ///< those whose names begin with Mcp-, as "\nname:value" with lower-case names
};

/// The body of a response: text, text or a stored value that is shared and not copied, or static bytes.
class http_body {
public:
  http_body() = default;
  http_body(std::string text) : bytes_(std::move(text)) {}
  http_body(blob value) : bytes_(std::move(value)) {}
  /// `text` is not null.
  http_body(std::shared_ptr<const std::string> text) : bytes_(std::move(text)) {}

  /// `bytes` must stay valid until the program ends.
  static http_body of_static(std::string_view bytes) {
    http_body body;
    body.bytes_ = bytes;
    return body;
  }

  std::string_view view() const {
    if (auto* text = std::get_if<std::string>(&bytes_)) return *text;
    if (auto* value = std::get_if<blob>(&bytes_)) return value->view();
    if (auto* shared = std::get_if<std::shared_ptr<const std::string>>(&bytes_)) return **shared;
    return std::get<std::string_view>(bytes_);
  }
  std::size_t size() const { return view().size(); }

private:
  std::variant<std::string, blob, std::shared_ptr<const std::string>, std::string_view> bytes_;
};

/// The header Cache-Control of a response. Without it caches decide by themselves how long to keep an answer.
enum class cache_control : std::uint8_t {
  no_store, ///< for all that has no entity tag
  no_cache, ///< may be kept, and used when the node confirms that it is still valid
  one_hour  ///< may be kept and used for an hour
};

struct http_response {
  unsigned status = 200;
  std::string_view content_type; ///< a string literal; empty: no Content-Type
  std::string headers;           ///< further header lines, each ended by CRLF
  http_body body;
  cache_control caching = cache_control::no_store;
  bool close = false;              ///< close the connection after this response
  std::uint32_t retry_after_s = 0; ///< the header Retry-After; 0: none
};

} // namespace troupe::net
