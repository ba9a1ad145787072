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

/// The address that takes texts, for one that a provider documents: a path that ends in /embeddings stays,
/// one that ends in /v1 gets /embeddings, and any other gets /v1/embeddings. A query string is kept.
std::string embeddings_url(std::string_view url);

struct endpoint_reply {
  enum class kind : std::uint8_t {
    vectors,
    // An input may be the cause:
    refused,   ///< 400, 413, 422
    failed,    ///< 500, as llama.cpp refuses a long input, or another 4xx above 408, such as 424
    unusable,  ///< 200 without a valid vector for each input
    timed_out, ///< no answer within the timeout of one attempt
    broken,    ///< 408, another 5xx, or the connection ended
    // No input is the cause:
    limited,     ///< 429, or 5xx that names a pause
    unreachable, ///< no connection
    denied,      ///< any other status: 401, 403, 404, a redirect
    late,        ///< the caller's time ran out, or the node stops
  };

  kind what = kind::vectors;
  std::string why;            ///< unless there are vectors; one line, without secrets
  std::vector<float> vectors; ///< in the order of the inputs
  std::int64_t retry_after_ms = 0; ///< at most http_embedder_retry_after_max
};

/// One libcurl handle, which keeps its connection open and follows no redirects. For one thread at a time.
class endpoint_connection {
public:
  /// `options` must outlive the connection. Null when libcurl does not start or refuses an option.
  static std::unique_ptr<endpoint_connection> make(const http_embedder_options& options);
  virtual ~endpoint_connection() = default;

  /// Blocks for at most the timeout of the options, and 50 ms after a stop.
  virtual endpoint_reply post(std::span<const std::string> inputs, const search::embed_terms& terms) = 0;
};

} // namespace troupe::net
