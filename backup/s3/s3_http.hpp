#pragma once

// HTTP/1.1 exchanges with one host, over a connection that stays open. No proxy, no redirects, no signals.

#include "backup/s3/s3_location.hpp"
#include "backup/s3/s3_text.hpp"

namespace troupe::backup {

/// How often a wait asks whether it is cancelled.
inline constexpr std::chrono::milliseconds s3_cancel_interval{50};

struct s3_http_request {
  std::string method;
  std::string path;       ///< encoded
  std::string query = {}; ///< encoded
  s3_fields headers = {};
  std::string_view body = {};
  std::size_t answer_bytes_max = 0; ///< of the body of a success; that of an error has a fixed bound
};

struct s3_http_answer {
  long status = 0; ///< 0 if none has arrived
  s3_fields headers;
  std::string body;
  bool cut = false; ///< the body is longer than allowed, and this is its beginning
  /// Why the exchange has not come to its end, or empty. It may quote the server.
  std::string failure;
  bool lasting = false; ///< another attempt would fail in the same way

  bool is_success() const { return status / 100 == 2; }
  /// By the header Date; -1 without one.
  std::int64_t unix_time() const;
  /// Empty if there is none.
  std::string header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? "" : found->second;
  }
};

class s3_http {
public:
  /// Null if libcurl cannot be set up. Uses the limits and `cancelled` of the options.
  static std::unique_ptr<s3_http> make(const s3_location& location, const s3_options& options);

  virtual ~s3_http() = default;
  virtual s3_http_answer exchange(const s3_http_request& request) = 0;
};

} // namespace troupe::backup
