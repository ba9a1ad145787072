#pragma once

// One call over HTTP. All its requests are in the body. The responses of a stream are lines, one in each
// chunk.

#include "net/etcd/methods.hpp"
#include "net/http/gateway.hpp"

#include <deque>
#include <functional>

namespace troupe::net::etcd {

http_response json_response(unsigned status, std::string body);
http_response error_response(const rpc_status& status);

class json_call final : public rpc_call, private http_stream_handler {
public:
  /// `over` is called once, and has the call destroyed in a later turn of the loop.
  json_call(frontend& front, http_gateway& gateway, const http_exchange& exchange, const method_row& row,
            const rpc_metadata& metadata, std::function<void()> over)
      : front_(front), gateway_(gateway), exchange_(exchange), row_(row), metadata_(metadata),
        over_(std::move(over)) {}

  void start(std::unique_ptr<rpc_handler> handler, std::vector<std::string> requests);

  const rpc_metadata& metadata() const override { return metadata_; }
  std::string client_address() const override {
    return gateway_.server(exchange_).client_address(exchange_.token);
  }
  void send(std::string&& start, shared_bytes rest) override;
  /// A large message becomes JSON beside the event loop.
  void send_pieces(std::vector<message_piece>&& pieces) override;
  void finish(rpc_status status) override;
  bool congested() const override { return !lines_.empty() || converting_ != 0; }
  bool given_up() const override;
  void pause_reading(bool paused) override;

private:
  enum class output : std::uint8_t { not_begun, writing, idle, over };

  void on_stream_taken(std::uint64_t) override;
  void on_stream_ended(std::uint64_t) override { close(); }

  void feed();
  void add_line(result<std::string> line);
  void send_status();
  void write_next();
  void watch_client();
  void close();

  frontend& front_;
  http_gateway& gateway_;
  http_exchange exchange_;
  const method_row& row_;
  rpc_metadata metadata_;
  std::function<void()> over_;
  std::vector<std::string> requests_;
  std::size_t fed_ = 0; ///< one more than there are requests: the handler knows that they have ended
  bool paused_ = false;
  std::deque<shared_bytes> lines_;
  std::size_t converting_ = 0; ///< These messages come after `lines_`.
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(); ///< for the end of their conversion
  std::optional<rpc_status> status_;
  output output_ = output::not_begun;
  timer feed_timer_;
  timer client_timer_;
  std::unique_ptr<rpc_handler> handler_; ///< last, because it refers to this call
};

} // namespace troupe::net::etcd
