#pragma once

// One request to an embedding endpoint, and what its answer means.

#include "net/embedding/http_embedder.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// Returns the URL to post texts to, given the one that a provider documents. A path that ends in /embeddings
/// stays, one that ends in /v1 gets /embeddings, and any other gets /v1/embeddings. Slashes at the end of the
/// path are dropped, and a query string is kept.
std::string embeddings_url(std::string_view url);

struct endpoint_reply {
  enum class kind : std::uint8_t {
    vectors, ///< success
    // An input may be the cause:
    refused,   ///< 400, 413, 422
    failed,    ///< 500, as llama.cpp refuses a long input, or another 4xx above 408, such as 424
    unusable,  ///< 200 without a valid vector for each input
    timed_out, ///< no answer within the timeout of one attempt
    broken,    ///< 408, another 5xx, or the connection ended
    // No input is the cause, unless a firewall denies one for its content:
    limited,     ///< a rate limit: 429, or 5xx that asks for a pause
    unreachable, ///< no connection
    denied,      ///< any other status: 401, 403, 404, a redirect
    late,        ///< the caller's time ran out, or the node stops
  };

  kind what = kind::vectors;
  std::string why;            ///< the error in one line, without secrets; empty on success
  std::vector<float> vectors; ///< concatenated in the order of the inputs; empty on failure
  /// With kind::limited, the pause that the endpoint asks for, at most http_embedder_retry_after_max. 0 if it
  /// names none.
  std::int64_t retry_after_ms = 0;
};

/// One libcurl handle, which keeps its connection open and follows no redirects. For one thread at a time.
class endpoint_connection {
public:
  /// Creates a connection, which connects only at its first request. Returns null if libcurl does not start
  /// or refuses an option. `options` must outlive the connection.
  static std::unique_ptr<endpoint_connection> make(const http_embedder_options& options);
  virtual ~endpoint_connection() = default;

  /// Sends the inputs in one request and classifies the answer; prefixes and retries are up to the caller. If
  /// a 200 has an error status in its body instead of vectors, that status counts. Blocks for at most the
  /// timeout of the options, and for at most 50 ms after the node begins to stop.
  /// If the time of `terms` is already over, returns kind::late without sending. If it runs out later, the
  /// request is cancelled with kind::late, unless it can lock endpoint_pace::abandoned_request: then it goes
  /// on.
  virtual endpoint_reply post(std::span<const std::string> inputs, const search::embed_terms& terms) = 0;
};

} // namespace troupe::net
