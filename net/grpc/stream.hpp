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
  clock::time_point now = {};
  std::vector<std::int32_t> touched = {}; ///< the streams that wait for grpc_stream::advance()
};

class grpc_stream final : public rpc_call {
public:
  using clock = grpc_link::clock;

  grpc_stream(grpc_link& link, std::int32_t id);
  grpc_stream(const grpc_stream&) = delete;
  grpc_stream& operator=(const grpc_stream&) = delete;
  ~grpc_stream() override;

  const rpc_metadata& metadata() const override { return head_.metadata; }
  std::string client_address() const override { return link_.client.address(); }
  void send(std::string&& start, shared_bytes rest) override;
  void send_pieces(std::vector<message_piece>&& pieces) override;
  void finish(rpc_status status) override;
  bool congested() const override { return congested_; }
  bool given_up() const override { return status_.has_value(); }
  void pause_reading(bool paused) override;

  // What the client has sent, in this order.
  void on_header(std::string_view name, std::string_view value);
  void on_headers_end();
  void on_data(std::string_view bytes);
  void on_request_end();

  /// Does what the functions of rpc_call have put off.
  void advance();
  void check_deadlines();
  /// The node stops: ends a call that may go on without a bound.
  void drain();

  std::int32_t id() const { return id_; }
  /// The bytes by which the client's window may open again.
  std::size_t take_window() { return holds_input() ? 0 : std::exchange(window_used_, 0); }
  std::size_t unsent_bytes() const { return output_.bytes(); }
  /// Appends the next bytes of the answer to `out`. Precondition: it has so many.
  void take_output(std::size_t count, std::string& out);
  /// None: more messages may follow those that are queued.
  const std::optional<rpc_status>& status() const { return status_; }
  /// The answer is plain HTTP, without trailers, since the client is not one of gRPC.
  bool is_plain() const { return !head_.is_grpc || !head_.is_post; }
  /// Of such an answer. Without its body.
  const plain_page& page() const { return page_; }
  /// With abandoned(): the client should repeat the request in HTTP/1.1.
  bool needs_http1() const { return needs_http1_; }
  /// The answer is given up, and the stream has to be reset.
  bool abandoned() const { return abandoned_; }

  /// How far the session is with the answer.
  enum class phase { silent, sending, waiting, ended };
  phase answer = phase::silent;
  std::size_t place = 0; ///< in the session's table

private:
  const rpc_method& method() const { return link_.context.methods[head_.method]; }
  std::string_view unread() const { return std::string_view{input_}.substr(read_); }
  bool holds_input() const { return !status_ && (paused_ || congested_); }
  std::optional<rpc_status> refusal_of_head() const;
  /// The first of the unread messages, if it is whole. May finish the call.
  std::optional<std::string_view> next_message();
  void serve_page();
  /// Counts a message that is about to be queued. False: the call is over, perhaps because of its size.
  bool admit_output(std::size_t bytes);
  void on_queued();
  /// Gives the handler a message of next_message(), decompressed. Returns what that has added to charge_.
  std::size_t deliver(std::string_view message, bool compressed);
  void deliver_single();
  void deliver_each();
  void drop_input();
  void discount_input(std::size_t bytes);
  void touch();
  void abandon(rpc_status why);
  void end_call();

  grpc_link& link_;
  const std::int32_t id_;
  grpc_request_head head_;
  std::string input_;
  std::size_t read_ = 0;        ///< of input_
  std::size_t charge_ = 0;      ///< of the request, in the node's memory
  std::size_t window_used_ = 0; ///< received, and not yet granted again
  std::size_t request_bytes_ = 0;
  std::size_t answer_bytes_ = 0;
  grpc_send_queue output_;
  std::optional<rpc_status> status_;
  /// The first check of the deadlines that found a message unfinished, or the answer not moving.
  std::optional<clock::time_point> unfinished_since_;
  std::optional<clock::time_point> stalled_since_;
  plain_page page_{415, "text/plain; charset=utf-8", {}};
  std::shared_ptr<void> awaits_page_; ///< expires with the call
  bool needs_http1_ = false;
  bool begun_ = false; ///< the header fields are complete
  bool request_ended_ = false;
  bool told_request_end_ = false;
  bool paused_ = false;
  bool congested_ = false;
  bool became_writable_ = false;
  bool touched_ = false;
  bool abandoned_ = false;
  bool ended_ = false; ///< and counted
  std::unique_ptr<rpc_handler> handler_;
};

} // namespace troupe::net
