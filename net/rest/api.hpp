#pragma once

// The HTTP interface as a translation: a request becomes a request to the node (command/request.hpp) or an
// immediate response, and the node's answer becomes a response. Everything here is a function of its
// arguments, without sockets, actors or state; only tokens need the wall clock and random bits.
// docs/reference/http.md describes the interface; errors are problem documents (RFC 9457).

#include "command/codec.hpp"
#include "command/request.hpp"
#include "command/write_warnings.hpp"
#include "config/limit_settings.hpp"
#include "formats/json/options.hpp"
#include "net/frontend/passwords.hpp"
#include "net/http/message.hpp"
#include "net/http/parsed.hpp"
#include "net/http/route_family.hpp"
#include "net/rest/answer_renderer.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace troupe::net {

class signed_token_cache; // net/jwt/token_cache.hpp

struct api_options : json_options {
  embedding_model model; ///< of [embedding], to check the vectors of an import before it writes
  command_bounds bounds = {config::default_limits.key_bytes, config::default_limits.value_bytes,
                           config::default_limits.command_bytes};
  std::uint32_t timeout_ms = config::default_limits.request_timeout.count(); ///< of reads and writes
  std::uint32_t ready_timeout_ms = 1'000;     ///< of the read behind GET /readyz
  std::uint32_t snapshot_timeout_ms = 60'000; ///< of POST /v1/snapshot
  std::uint32_t verify_timeout_ms = 600'000;  ///< of POST /v1/cluster/verify
  std::uint32_t range_limit_default = 1'000;  ///< items on one page
  std::uint32_t range_limit_max = config::default_limits.range_items;
  std::uint32_t range_bytes_max = config::default_limits.range_bytes; ///< of keys and values on one page
  /// This node has a text index, and GET /readyz waits for it.
  bool search_on = false;
  /// The text behind GET /metrics. None: the route answers 404.
  std::function<std::string()> metrics_text;
  /// Of searches that name no syntax.
  search_syntax default_syntax = search_syntax::plain;
  write_reviewer review = {}; ///< none: writes get no warnings
  /// The document behind GET /v1/metrics/recent, with the samples after this one. None: the route answers
  /// 404.
  std::function<std::string(std::int64_t after_ms)> recent_metrics = {};
  /// The bytes that parsing one body may take.
  std::function<std::size_t()> memory_room = [] { return SIZE_MAX; };
  /// Of the body of POST /v1/import. The bodies of all imports together may have twice as many.
  std::size_t import_bytes_max = config::default_limits.requests_in_flight_bytes / 2;
  /// Whether so many more bytes fit into the memory. Any thread may call it.
  std::function<bool(std::size_t)> memory_fits = [](std::size_t) { return true; };
  /// Why GET /healthz fails; empty: it does not.
  std::function<std::string()> why_frozen = [] { return std::string{}; };
  std::shared_ptr<signed_token_cache> signed_tokens = {}; ///< null: a signed token counts as an unknown one
};

struct filter_call; // net/rest/filter_job.hpp
struct import_call; // net/rest/import_call.hpp

using password_request = std::variant<login_request, password_change>;

/// A request to the node. The caller adds an id and keeps the renderer for the answer.
struct http_call {
  decltype(request::body) body;
  std::uint32_t timeout_ms = 0;
  answer_renderer renderer;
  /// Of a response that is a stream: the request with which it goes on (net/frontend/watch_streams.hpp).
  std::unique_ptr<watch_request> stream = nullptr;
  /// In place of `body`: the front end checks or hashes the password, and makes the requests.
  std::unique_ptr<password_request> password = nullptr;
  /// From the header Authorization, unless a route that is open to everybody asks as the node itself.
  credentials from = {};
  /// In place of `body`: an import makes many requests, on a thread of its own.
  std::shared_ptr<import_call> file = nullptr;
  std::shared_ptr<filter_call> change = nullptr; ///< likewise
};

struct translation {
  route_family family;
  parsed<http_call> call; ///< or the response, when the node need not be asked
};

/// Has no mutable state, so any number of threads may share one. Throws nothing but std::bad_alloc.
class http_api {
public:
  explicit http_api(api_options options) : options_(std::move(options)) {}

  /// `cluster`: that of this node; none while it forms.
  translation translate(http_request&& request, cluster_id cluster = {}) const;
  const api_options& options() const { return options_; }

private:
  api_options options_;
};

} // namespace troupe::net
