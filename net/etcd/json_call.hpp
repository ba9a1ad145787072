#pragma once

// One call over HTTP. All its requests are in the body. The responses of a stream are lines, one in each
// chunk.

#include "net/etcd/methods.hpp"
#include "net/http/gateway.hpp"

#include <deque>
#include <functional>

namespace troupe::net::etcd {

http_response json_response(unsigned status, std::string body);
/// Returns the response of etcd's JSON gateway for a failed call: the HTTP status that corresponds to the
/// code, and a body with `error`, `message` and `code`.
http_response error_response(const rpc_status& status);

class json_call final : public rpc_call, private http_stream_handler {
public:
  /// `over` is called once, when the call has ended. It has to destroy the call, in a later turn of the loop.
  json_call(frontend& front, http_gateway& gateway, const http_exchange& exchange, const method_row& row,
            const rpc_metadata& metadata, std::function<void()> over)
      : front_(front), gateway_(gateway), exchange_(exchange), row_(row), metadata_(metadata),
        over_(std::move(over)) {}

  /// Takes the handler, and begins to give it the requests, which are encoded protobuf. The call may end
  /// before this returns. For a method with rpc_method::may_wait it also starts watch_client().
  void start(std::unique_ptr<rpc_handler> handler, std::vector<std::string> requests);

  const rpc_metadata& metadata() const override { return metadata_; }
  std::string client_address() const override {
    return gateway_.server(exchange_).client_address(exchange_.token);
  }
  /// Queues a message as JSON, as send_pieces() does.
  void send(std::string&& start, shared_bytes rest) override;
  /// Queues a message as JSON. One of frontend::large_answer_bytes or more is converted outside of the event
  /// loop; the messages keep their order.
  void send_pieces(std::vector<message_piece>&& pieces) override;
  /// Ends the call once the pending conversions are done; see send_status(). If a method with one response
  /// ends with an error, a queued response is dropped. Ignored if the call is already finished or over.
  void finish(rpc_status status) override;
  /// Returns whether any message is being converted or waits to be written, however small it is.
  bool congested() const override { return !lines_.empty() || converting_ != 0; }
  /// Returns whether the call is finished or the client has left. In the first half second, a client that has
  /// closed its sending side together with its request has not left; after that, any close counts.
  bool given_up() const override;
  /// Stops the delivery of requests to the handler, or has feed() resume it in a later turn of the loop.
  void pause_reading(bool paused) override;

private:
  /// The state of the HTTP response. `not_begun`: nothing is written. `writing`: a line is not yet taken by
  /// the system. `idle`: the stream can take the next line. `over`: close() has been called.
  enum class output : std::uint8_t { not_begun, writing, idle, over };

  /// Writes the next line, and tells the handler if that ends the congestion.
  void on_stream_taken(std::uint64_t) override;
  void on_stream_ended(std::uint64_t) override { close(); }

  /// Gives the handler the remaining requests, until the call is paused or finished. After the last request
  /// of a client stream it calls on_half_close().
  void feed();
  /// Queues a converted message. That of a stream is written as soon as possible; a single response waits for
  /// finish(). If the conversion has failed, the call ends with INTERNAL.
  void add_line(result<std::string> line);
  /// Completes the HTTP response of a finished call. If nothing is written yet, sends the single response or
  /// the error. Otherwise has the stream end after its queued lines.
  void send_status();
  /// Writes the next line of a stream, unless one is being written; the first line begins the HTTP response.
  /// If none is left and the call is finished, ends the stream, with an error line unless the status is OK.
  void write_next();
  /// Checks twice a second whether the client has closed the connection, and ends the call if so. Stops once
  /// the response has begun, because the server watches the connection of a stream.
  void watch_client();
  /// Marks the call as over, and calls `over_` the first time.
  void close();

  frontend& front_;
  http_gateway& gateway_;
  http_exchange exchange_;
  const method_row& row_;
  rpc_metadata metadata_;
  std::function<void()> over_;
  std::vector<std::string> requests_;
  std::size_t fed_ = 0; ///< requests given to the handler; one more than there are once feed() is done
  bool paused_ = false;
  std::deque<shared_bytes> lines_; ///< converted messages that are not yet written
  std::size_t converting_ = 0;     ///< messages that are being converted; they come after `lines_`
  /// Tells a conversion that ends whether the call still exists.
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>();
  std::optional<rpc_status> status_; ///< set by finish()
  output output_ = output::not_begun;
  timer feed_timer_;
  timer client_timer_;
  std::unique_ptr<rpc_handler> handler_; ///< last, because it refers to this call
};

} // namespace troupe::net::etcd
