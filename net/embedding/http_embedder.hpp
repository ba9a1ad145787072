#pragma once

// Client of an embedding service with the interface of OpenAI: POST /v1/embeddings.

#include "base/result.hpp"
#include "net/embedding/endpoint_pace.hpp"
#include "search/model/embedder.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace troupe::net {

inline constexpr std::uint32_t http_embedder_dimension_max = 16'384;
/// The default for the most bytes of a passage, which ends at a sentence or a word: about 500 tokens of
/// English.
inline constexpr std::size_t http_embedder_passage_bytes = 2'000;
/// A refused passage is halved if it has more bytes. A shorter one is too long for no model.
inline constexpr std::size_t http_embedder_halved_bytes_min = 64;
/// The default for the most passages of one request.
inline constexpr std::size_t http_embedder_inputs_max = 32;
/// A longer Retry-After counts as this.
inline constexpr std::chrono::seconds http_embedder_retry_after_max{3'600};
/// The longest wait for a rate limit within a call. After that the call ends with an outage.
inline constexpr std::chrono::milliseconds http_embedder_wait_max{120'000};

struct http_embedder_options {
  std::string url;   ///< http:// or https://; see embeddings_url
  std::string model; ///< its name at the service
  std::uint32_t dimension = 0;
  std::function<std::string()> key = [] { return ""; }; ///< asked for each request; printable; empty: none
  std::string proxy; ///< for CURLOPT_PROXY of libcurl; empty: none, even if the environment names one
  std::chrono::milliseconds connect_timeout{5'000};
  std::chrono::milliseconds timeout{30'000}; ///< of one attempt, including the connection
  /// Attempts for one request. The pause between two starts at `backoff` and doubles each time, up to
  /// `backoff_max`. After a rate limit, `pace` decides it.
  std::uint32_t tries = 4;
  std::chrono::milliseconds backoff{250};
  std::chrono::milliseconds backoff_max{5'000};
  /// Waits between attempts; null: the thread sleeps.
  std::function<void(std::chrono::milliseconds)> wait;
  /// A steady clock in milliseconds; null: that of the system.
  std::function<std::int64_t()> now_ms;
  /// Shared by the embedders that are made from copies of these options.
  std::shared_ptr<endpoint_pace> pace = std::make_shared<endpoint_pace>();
  std::string key_header; ///< the header that has the bare key; empty: Authorization, as a bearer token
  std::string ca_file;    ///< the only authorities to trust, for the proxy too; empty: those of the system
  bool send_dimensions = false;
  std::size_t passage_bytes = http_embedder_passage_bytes; ///< without the prefix
  std::size_t inputs_max = http_embedder_inputs_max;
  std::string query_prefix;
  std::string document_prefix;
  /// JSON objects with further members of a request.
  std::string query_members = "{}";
  std::string document_members = "{}";
};

class endpoint_connection;

/// For one thread at a time, which it blocks. net/embedding/endpoint_batch.hpp says what is sent after an
/// error.
class http_embedder final : public search::embedder {
public:
  /// errc::invalid_argument when an option is not valid. Sends no request.
  static result<std::unique_ptr<http_embedder>> make(http_embedder_options options);
  ~http_embedder() override;

  std::uint32_t dimension() const override { return options_.dimension; }
  /// errc::io_error for a text of which a passage that is too short to be halved was refused (400, 413, 422;
  /// for a stored text also 500 or an invalid vector). errc::unavailable for all other errors.
  search::embedded_batch embed_all(std::span<const std::string> texts,
                                   const search::embed_terms& terms) override;

private:
  explicit http_embedder(http_embedder_options options);

  http_embedder_options options_;
  std::unique_ptr<endpoint_connection> connection_;
  request_size size_;
};

} // namespace troupe::net
