#pragma once

// Streams of changes for GET /v1/watch.

#include "net/api/answer_renderer.hpp"
#include "net/api/watch_text.hpp"
#include "net/http/server.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

namespace troupe::net {

/// What the streams ask of the node and of the HTTP server.
class watch_outlet {
public:
  virtual ~watch_outlet() = default;
  /// Sends a request to the node, whose answer goes to watch_streams::answered().
  virtual void ask(std::uint64_t request_id, std::uint32_t timeout_ms, watch_request&& wanted,
                   const credentials& from) = 0;
  // As in http_server.
  virtual bool begin_stream(request_token token, http_response&& first, std::uint32_t id) = 0;
  virtual void stream(request_token token, http_body&& part) = 0;
  virtual void end_stream(request_token token, http_body&& last) = 0;
  virtual http_body share(std::string&& text) = 0;
  virtual bool can_hold(std::size_t bytes) const = 0;
};

/// Each stream is a chain of requests to the node. The next one leaves when the client has taken the answer
/// to the last one, so a client that reads slowly costs nothing but one answer. Streams of the same keys
/// share their text. Told the time; one owner.
class watch_streams {
public:
  using clock = std::chrono::steady_clock;
  /// The node answers after this time even if nothing has happened. The client then gets a mark of progress,
  /// which also keeps proxies from closing the connection.
  static constexpr std::chrono::milliseconds silence_max{15'000};
  /// An answer that takes this much longer is lost.
  static constexpr std::chrono::milliseconds grace{1'000};
  /// A stream ends when the node has refused its requests for this long. The client can connect to another.
  static constexpr std::chrono::milliseconds patience{10'000};

  explicit watch_streams(watch_outlet& outlet) : outlet_(outlet) {}

  /// Starts a stream with the answer to its first request. `head` has no body.
  void begin(request_token token, std::unique_ptr<const watch_request> wanted, const watch_result& first,
             http_response&& head, const credentials& from = {});
  /// Whether a stream has sent the request with this id. The ids of other requests have a zero in this bit.
  static bool asked(std::uint64_t request_id) { return (request_id & id_bit) != 0; }
  void answered(std::uint64_t request_id, const answer_body& answer, clock::time_point now);
  /// Call it several times a second.
  void time_passed(clock::time_point now);
  // As in http_handler.
  void on_stream_taken(std::uint32_t id, clock::time_point now);
  void on_stream_ended(std::uint32_t id);

  std::uint64_t events_sent() const { return events_sent_; }

private:
  static constexpr std::uint64_t id_bit = 1u << 31;
  static constexpr std::size_t texts_max = 256;
  static constexpr std::size_t text_bytes_max = 16 * 1024 * 1024;

  enum class state : std::uint8_t {
    unused,  ///< may become another stream
    writing, ///< the client has not taken the last part
    asking,  ///< the node has not answered
    pausing  ///< the node has refused, and is asked again
  };
  /// Its id is its index in streams_.
  struct stream {
    state now = state::unused;
    std::uint32_t requests = 0; ///< so far, to recognise late answers
    request_token token;
    std::unique_ptr<const watch_request> wanted;
    credentials from;
    revision_t until;                ///< the client has all changes up to this revision
    clock::time_point due;           ///< asking: the answer is lost; pausing: the next request leaves
    clock::time_point refused_since; ///< the epoch: the node has answered
  };
  struct shared_text {
    watch_result::events_pointer events; ///< held, so that no others can have this address
    watch_view view;
    http_body text;
  };

  http_body text_of(const stream& one, const watch_result& result);
  const http_body* find_text(const watch_view& view, const watch_result& result) const;
  void forget_texts();
  void ask(stream& one, clock::time_point now);
  void write(stream& one, const watch_result& result, clock::time_point now);
  void pause(stream& one, std::uint32_t retry_after_ms, clock::time_point now);
  void end(stream& one, http_body&& last = {});
  void release(stream& one);

  watch_outlet& outlet_;
  std::vector<stream> streams_;
  std::vector<std::uint32_t> free_; ///< indexes of unused streams
  std::vector<shared_text> texts_;  ///< forgotten with each time_passed(), and beyond the limits
  std::size_t text_bytes_ = 0;      ///< of texts_
  std::uint64_t events_sent_ = 0;
};

} // namespace troupe::net
