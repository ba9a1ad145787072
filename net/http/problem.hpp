#pragma once

// Errors as problem documents (RFC 9457).

#include "formats/json/writer.hpp"
#include "net/http/message.hpp"

#include <string>
#include <string_view>

namespace troupe::net {

/// One kind of problem. Its type is "urn:troupe:problem:" and the slug.
struct problem_kind {
  unsigned status;
  std::string_view slug;
  std::string_view title;
};

/// The problems that the server itself reports. net/http/problems.hpp has those of the routes.
namespace problems {
inline constexpr problem_kind malformed_request{400, "malformed-request", "The request is malformed"};
inline constexpr problem_kind tls_required{400, "tls-required", "The request is not encrypted"};
inline constexpr problem_kind request_timeout{408, "request-timeout", "The request timed out"};
inline constexpr problem_kind too_large{413, "too-large", "The body is too large"};
inline constexpr problem_kind expectation_failed{417, "expectation-failed", "This expectation cannot be met"};
inline constexpr problem_kind headers_too_large{431, "headers-too-large", "The headers are too large"};
inline constexpr problem_kind not_implemented{501, "not-implemented", "Not implemented"};
inline constexpr problem_kind overloaded{503, "overloaded", "The node is overloaded"};
} // namespace problems

/// A response with the problem document. `headers` are further header lines, each ended by CRLF; `members`
/// adds further members to the document.
http_response problem(const problem_kind& kind, std::string_view detail, std::string headers = {},
                      const json_members& members = {});
/// The same with a Retry-After header, for kinds of status 429, 503 and 507: `retry_after_ms` is rounded up
/// to whole seconds, at least one.
http_response unavailable(const problem_kind& kind, std::string_view detail, std::uint32_t retry_after_ms);

} // namespace troupe::net
