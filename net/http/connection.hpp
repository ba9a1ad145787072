#pragma once

// One connection. It reads ahead until the pipeline is full, answers in order, and writes all responses that
// are ready in one call. A response that is a stream stays at the front of the pipeline until it ends.
// Only requests with safe methods run in parallel (RFC 9112, section 9.3.2): any other waits for the
// responses to those before it, and those behind it wait for its own.
// A large response that finds no room behind earlier ones is dropped, and its request runs again once there
// is room. So a client that does not read holds little memory.
// Includes Asio, so only the sources in net/http may include this header.

#include "net/frontend/request_order.hpp"
#include "net/http/gathered_write.hpp"
#include "net/http/parser.hpp"
#include "net/http/server.hpp"
#include "net/http/wire.hpp"
#include "net/transport/connection.hpp"

#include <boost/beast/core/flat_buffer.hpp>

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <variant>

namespace troupe::net {

/// The state that all connections of a server share.
struct server_shared {
  server_limits limits;
  http_handler& handler;
  std::shared_ptr<node_budget> budget;
  std::string date_header;       ///< "Date: ...\r\n", updated by the sweep timer
  server_counters counters = {}; ///< without those of the listener
  http_hosts hosts = {};
  upload_route uploads = {};
  bool draining = false;
};

class http_connection final : public connection {
public:
  http_connection(server_shared& shared, accepted_socket&& accepted);

  /// A connection beyond the limit refuses its first request, and closes.
  void start() override;
  void complete(std::uint64_t sequence, http_response&& response);
  // As those of http_server.
  void admit(std::shared_ptr<const void> share);
  void turn_away(http_response&& response);
  /// As http_server::begin_stream.
  bool begin_stream(std::uint64_t sequence, http_response&& first, std::uint64_t id,
                    http_stream_handler& writer);
  void stream(std::uint64_t sequence, http_body&& part, bool last);
  /// Starts the request whose turn has come, and writes what is ready.
  void proceed() override;
  /// Call it after server_shared::hosts has changed.
  void update_host() { host_.update(); }
  /// Closes the connection when a time-out has passed, or answers 408.
  void check_deadlines(clock::time_point now) override;
  /// Reads no more requests and ends the streams. The connection closes after the last response.
  void drain() override;
  void close() override;

private:
  // The phases of the reading side. The last two lead to no further request.
  struct between_requests {};
  struct in_handshake {};
  struct in_request : request_parser {
    using request_parser::request_parser;
    std::size_t header_bytes = 0;  ///< parsed so far
    bool awaits_admission = false; ///< the header of an upload has been read
  };
  struct read_ended {}; ///< by the peer, by an error, by "Connection: close" or by drain()
  struct lingering {};  ///< all is sent, and what arrives is dropped

  struct pending_write {
    std::chrono::milliseconds allowance;
    /// Most writes end at once, so the first check_deadlines() sets it.
    std::optional<clock::time_point> deadline;
  };
  /// One element of the pipeline: the response to a request, or an interim "100 Continue".
  struct slot {
    bool ready = false;   ///< there is something to write
    bool counted = false; ///< unwritten_bytes_ includes its body
    bool interim = false;
    bool head = false;   ///< the request was HEAD: no body
    bool http10 = false; ///< the client speaks HTTP/1.0
    bool stream = false;
    bool open = false;  ///< a stream to which the handler can still write
    bool begun = false; ///< a stream whose head has been written, but not its end
    std::uint64_t stream_id = 0;
    http_stream_handler* writer = nullptr;      ///< of a stream
    std::optional<std::uint64_t> resumed_event; ///< http_handler::resumed_event
    std::string cors_origin;                    ///< request_parser::cors_origin
    http_response response;                     ///< of a stream: the body is the next part
    std::unique_ptr<http_request>
        again;                     ///< a copy of a safe request that was behind others, until it is repeated
    std::size_t dropped_bytes = 0; ///< of its first response, if that was dropped
  };

  template <class Phase>
  bool is() const {
    return std::holds_alternative<Phase>(phase_);
  }
  in_request* parser() { return std::get_if<in_request>(&phase_); }
  const in_request* parser() const { return std::get_if<in_request>(&phase_); }
  bool reads_no_more() const { return is<read_ended>() || is<lingering>(); }
  void end_reading() {
    if (!is<lingering>()) phase_.emplace<read_ended>();
  }
  bool awaits_admission() const { return parser() && parser()->awaits_admission; }

  void on_handshake(error_code ec);
  void serve();
  void read();
  void read_at_most(std::size_t bytes_max);
  void on_read(error_code ec, std::size_t bytes);
  void parse();
  /// Runs one step of the parser. False when it needs more bytes or reading has ended.
  bool parse_some();
  /// Of the request that is being read.
  std::size_t body_bytes_max() const {
    return parser()->is_upload() ? shared_.uploads.bytes_max : shared_.limits.body_bytes_max;
  }
  void expect_body();
  /// Whether a whole request has been read, and waits for the responses to earlier ones.
  bool request_waits() const { return parser() && parser()->is_done(); }
  /// Whether such a request may start.
  bool its_turn() const { return request_waits() && order_.may_start(!is_safe(parser()->request().method)); }
  void dispatch();
  std::optional<std::uint64_t> resumed_event() const;
  void respond(slot& to, http_response&& response);
  void refuse_surplus();
  /// Answers a request that cannot be parsed, and reads no more: the start of the next request is unknown.
  void refuse(http_response&& response);
  /// The same, without counting it as bad.
  void end_with(http_response&& response);
  void refuse_parse_error(error_code ec);
  /// A slot leaves the pipeline only after its response is complete, so this one is still there.
  slot& slot_of(std::uint64_t sequence) {
    return pipeline_[static_cast<std::size_t>(sequence - front_sequence_)];
  }
  /// Starts the requests again whose responses were dropped, as far as those have room now.
  void repeat_dropped();
  void flush_soon();
  void flush();
  void gather();
  void gather_response(slot& next);
  void gather_part(slot& next);
  void append_head_of(slot& next, body_framing framing);
  void on_written(error_code ec);
  void on_part_written();
  void stop_reading();
  void watch_client();
  void on_watched(error_code ec);
  void abandon_streams();
  void linger();
  /// Whether the response that is being sent is a stream.
  bool streaming() const { return !pipeline_.empty() && pipeline_.front().begun; }
  /// Whether another request may be read.
  bool has_room() const {
    return !streaming() && !request_waits() && !awaits_admission() &&
           pipeline_.size() < shared_.limits.pipeline_max &&
           unwritten_bytes_ < shared_.limits.unwritten_bytes_max;
  }
  void count_unwritten(std::size_t bytes);
  void discount_unwritten(std::size_t bytes);
  bool writable() const { return !pipeline_.empty() && pipeline_.front().ready; }

  server_shared& shared_;

  boost::beast::flat_buffer input_;
  requested_host host_{shared_.hosts};
  std::variant<between_requests, in_handshake, in_request, read_ended, lingering> phase_;
  std::deque<slot> pipeline_;
  std::uint64_t front_sequence_ = 0; ///< of pipeline_.front()
  request_order order_;

  std::size_t unwritten_bytes_ = 0; ///< response bodies in the pipeline and in the current write
  std::size_t writing_bytes_ = 0;   ///< response bodies in the current write
  std::size_t dropped_ = 0;         ///< requests that wait to be repeated
  gathered_write output_;
  std::optional<pending_write> writing_;

  clock::time_point read_deadline_;
  clock::time_point parsing_since_; ///< one reading of the clock serves all that parse() does
  bool reading_ = false;
  bool paused_ = false; ///< reading waits until has_room()
  bool parsing_ = false;
  bool ends_after_stream_ = false; ///< the end of the connection is the end of the stream
  bool watching_ = false;          ///< for the end of the client, without reading
};

} // namespace troupe::net
