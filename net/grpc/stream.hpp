#pragma once

// One call: cuts the bytes of its request into messages for the handler, and queues the answers. It knows
// no frames; net/grpc/session.hpp drives it.

#include "net/grpc/context.hpp"
#include "net/grpc/headers.hpp"
#include "net/grpc/send_queue.hpp"

#include <utility>

namespace troupe::net {

/// What the streams of one session share.
struct grpc_link {
  using clock = std::chrono::steady_clock;

  grpc_context& context;
  grpc_client& client;
  clock::time_point now = {};             ///< the time that the session was last told
  std::vector<std::int32_t> touched = {}; ///< the streams that wait for grpc_stream::advance()
};

class grpc_stream final : public rpc_call {
public:
  using clock = grpc_link::clock;

  grpc_stream(grpc_link& link, std::int32_t id);
  grpc_stream(const grpc_stream&) = delete;
  grpc_stream& operator=(const grpc_stream&) = delete;
  /// Calls end_call(), so a call that is not finished counts as cancelled.
  ~grpc_stream() override;

  const rpc_metadata& metadata() const override { return head_.metadata; }
  std::string client_address() const override { return link_.client.address(); }
  /// Queues a message, which may make the stream congested. One of 2 GiB or more is dropped, and finishes the
  /// call with RESOURCE_EXHAUSTED. The same holds for send_pieces().
  void send(std::string&& start, shared_bytes rest) override;
  void send_pieces(std::vector<message_piece>&& pieces) override;
  void finish(rpc_status status) override;
  bool congested() const override { return congested_; }
  bool given_up() const override { return status_.has_value(); }
  void pause_reading(bool paused) override;

  // The session calls these four, in this order, with what the client has sent.

  /// Records one header field. Once the fields exceed grpc_limits::header_bytes_max, further ones are only
  /// counted.
  void on_header(std::string_view name, std::string_view value);
  /// Refuses the call, serves a plain request, or creates the handler of a client stream. Other methods get
  /// their handler only when the request is complete. Reports a gRPC call to grpc_context::on_begun, even if
  /// it is refused. Does none of this if the call is already finished.
  void on_headers_end();
  /// Buffers bytes of the request, and delivers the messages of a client stream that are complete. Ends the
  /// call if a message is refused, or if the memory budget has no room and the call would hold more than 1
  /// KiB, which is enough to renew leases. The bytes of a finished call or a plain request are discarded.
  void on_data(std::string_view bytes);
  /// Notes that the client sends no more. Delivers the one message of the request, or tells the handler of a
  /// client stream once that has taken all messages. A request that is cut off finishes the call with an
  /// error instead. Nothing is delivered for a finished call or a plain request.
  void on_request_end();

  /// Does what the functions of rpc_call have put off, because they must not call or destroy the handler:
  /// delivers waiting messages, calls on_writable(), and ends a finished call.
  void advance();
  /// Ends the call if, at grpc_link::now, its grpc-timeout has passed or a part of its request is overdue
  /// (grpc_limits::message_timeout); neither applies to a request for a page. Also ends it if the client has
  /// not read for grpc_limits::write_timeout, but only if the call is finished or the memory budget is full.
  /// The stream is reset without a status (abandon()) if the header fields are overdue, or if it has unsent
  /// bytes when grpc-timeout or write_timeout ends it.
  void check_deadlines();
  /// Ends the call with UNAVAILABLE if its header fields are complete and its method takes_any_time(). Called
  /// when the node stops.
  void drain();

  std::int32_t id() const { return id_; }
  /// Returns the bytes by which the client's flow-control window may open again, and resets that count.
  /// Returns 0 while the stream is paused or congested.
  std::size_t take_window() { return holds_input() ? 0 : std::exchange(window_used_, 0); }
  std::size_t unsent_bytes() const { return output_.bytes(); }
  /// Moves the next `count` bytes of the answer to the end of `out`, which may end the congestion.
  /// Precondition: count <= unsent_bytes().
  void take_output(std::size_t count, std::string& out);
  /// Returns the final status of the call, or nothing while more messages may follow those that are queued.
  const std::optional<rpc_status>& status() const { return status_; }
  /// Returns whether the request is not a POST with gRPC's content type. Its answer is then plain HTTP,
  /// without trailers. After on_headers_end(), a request with too large header fields counts as gRPC.
  bool is_plain() const { return !head_.is_grpc || !head_.is_post; }
  /// Returns the HTTP status and the content type of a plain answer. The body comes from take_output().
  const plain_page& page() const { return page_; }
  /// Returns whether the stream is abandoned because the client should repeat the request in HTTP/1.1.
  bool needs_http1() const { return needs_http1_; }
  /// Returns whether the answer is given up, so that the session has to reset the stream.
  bool abandoned() const { return abandoned_; }

  /// How far the session is with the answer. `silent`: nothing is submitted to nghttp2 yet. `sending`:
  /// nghttp2 takes the queued bytes. `waiting`: it has taken all, and must be resumed for more. `ended`: the
  /// end of the answer, or a reset, is submitted.
  enum class phase { silent, sending, waiting, ended };
  phase answer = phase::silent; ///< set by the session
  std::size_t place = 0;        ///< the index in the session's table of streams

private:
  /// Returns the method of the call. Precondition: the path names one.
  const rpc_method& method() const { return link_.context.methods[head_.method]; }
  std::string_view unread() const { return std::string_view{input_}.substr(read_); }
  /// Returns whether the messages of an unfinished call are held back, because it is paused or congested.
  bool holds_input() const { return !status_ && (paused_ || congested_); }
  /// Returns the status that refuses the call, or nothing if it may go on. The reasons are: too large header
  /// fields, a plain request, a malformed time-out, an unknown method, and too many open calls.
  std::optional<rpc_status> refusal_of_head() const;
  /// Returns the first unread message without its prefix, and leaves it unread. Returns nothing if it is
  /// incomplete. If it is too large or its compression is not supported, finishes the call and returns
  /// nothing.
  std::optional<std::string_view> next_message();
  /// Answers a plain GET or HEAD from grpc_context::pages. Abandons any other plain request, so that the
  /// client repeats it in HTTP/1.1.
  void serve_page();
  /// Counts a message of `bytes` that is about to be queued. Returns false if it must be dropped because the
  /// call is finished. A message of 2 GiB or more finishes the call.
  bool admit_output(std::size_t bytes);
  /// Marks the stream as congested if grpc_limits::congestion_bytes are unsent or the memory budget is full,
  /// and schedules the sending.
  void on_queued();
  /// Gives the handler a message from next_message(), decompressed if necessary. Finishes the call instead if
  /// decompression fails or the result does not fit in memory. Returns the bytes that the decompressed
  /// message has added to `charge_`: 0 if it was not compressed, or has at most 1 KiB.
  std::size_t deliver(std::string_view message, bool compressed);
  /// Creates the handler and gives it the one message of the request, once the request has ended. Finishes
  /// the call instead if the request has less or more than one message, or next_message() refuses it. The
  /// request counts in the memory budget until end_call().
  void deliver_single();
  /// Gives the handler of a client stream the complete messages, until the call is paused, congested or
  /// finished. After the last one it calls on_half_close(), or finishes the call if that message is cut off.
  void deliver_each();
  /// Frees the input buffer, but leaves `charge_` as it is.
  void drop_input();
  /// Releases so many bytes of `charge_` from the memory budget.
  void discount_input(std::size_t bytes);
  /// Has the session call advance() soon.
  void touch();
  /// Discards the unsent answer, finishes the call, and has the stream reset. The client does not see `why`.
  void abandon(rpc_status why);
  /// Destroys the handler, releases the request's memory and calls grpc_context::on_ended, all only once. A
  /// call without a status counts as cancelled. Queued answers stay.
  void end_call();

  grpc_link& link_;
  const std::int32_t id_;
  grpc_request_head head_;
  std::string input_;
  std::size_t read_ = 0;        ///< the bytes at the start of input_ that are delivered
  std::size_t charge_ = 0;      ///< what the request counts in the memory budget
  std::size_t window_used_ = 0; ///< received, and not yet granted again
  std::size_t request_bytes_ = 0;
  std::size_t answer_bytes_ = 0;
  grpc_send_queue output_;
  std::optional<rpc_status> status_;
  /// When check_deadlines() first found the stream waiting for the rest of its header fields or of a message.
  std::optional<clock::time_point> unfinished_since_;
  /// When check_deadlines() first found unsent bytes after the last take_output().
  std::optional<clock::time_point> stalled_since_;
  plain_page page_{415, "text/plain; charset=utf-8", {}};
  /// Set once a page is asked for. It tells the callback whether the stream still exists.
  std::shared_ptr<void> awaits_page_;
  bool needs_http1_ = false;
  bool begun_ = false; ///< the header fields are complete
  bool request_ended_ = false;
  bool told_request_end_ = false; ///< deliver_each() has dealt with the end of the request
  bool paused_ = false;
  bool congested_ = false;
  bool became_writable_ = false; ///< on_writable() is due
  bool touched_ = false;         ///< the id is in grpc_link::touched
  bool abandoned_ = false;
  bool ended_ = false; ///< end_call() has run
  std::unique_ptr<rpc_handler> handler_;
};

} // namespace troupe::net
