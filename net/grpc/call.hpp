#pragma once

// A remote procedure call, between the server that carries it (gRPC, or JSON over HTTP) and the service that
// answers it. Messages are encoded protobuf. For the thread of the event loop.

#include "command/access.hpp"
#include "net/transport/node_budget.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// The status codes of gRPC.
enum class rpc_code : std::uint8_t {
  ok = 0,
  cancelled = 1,
  unknown = 2,
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  already_exists = 6,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  aborted = 10,
  out_of_range = 11,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  data_loss = 15,
  unauthenticated = 16,
};

struct rpc_status {
  rpc_code code = rpc_code::ok;
  std::string message = {};
};

/// In the words of grpc-go, which clients compare.
inline rpc_status message_too_large(std::size_t bytes, std::size_t bytes_max) {
  return {rpc_code::resource_exhausted, "grpc: received message larger than max (" + std::to_string(bytes) +
                                            " vs. " + std::to_string(bytes_max) + ")"};
}

struct rpc_metadata {
  credentials from = {};        ///< of the token, or else of the client's certificate
  std::uint32_t timeout_ms = 0; ///< of the whole call; 0: none
  bool requires_leader = false; ///< the client would rather fail than wait on a node without a leader
  bool as_json = false;
  bool at_http_port = false;
  std::chrono::steady_clock::time_point received = {};
};

/// Of a message that is sent from stored values, without a copy of them: `text`, followed by `value`.
struct message_piece {
  std::string text;
  blob value = {};

  std::size_t bytes() const { return text.size() + value.size(); }
  /// What it counts in the node's memory. The value takes memory of its own only if it is overwritten before
  /// it is sent, so a share is enough to bound how much slow clients can hold on to.
  std::size_t charge() const { return piece_overhead + text.size() + value.size() / value_share; }

  static constexpr std::size_t piece_overhead = 128;
  static constexpr std::size_t value_share = 16;
};

/// The server's side of a call. It outlives the handler, and none of its functions calls or destroys the
/// handler before it returns.
class rpc_call {
public:
  virtual ~rpc_call() = default;

  virtual const rpc_metadata& metadata() const = 0;
  /// As connection::client_address().
  virtual std::string client_address() const = 0;

  /// Queues one message: `start`, followed by `rest` if that is not null. Ignored after finish().
  virtual void send(std::string&& start, shared_bytes rest) = 0;
  /// Likewise. Without an override, the pieces are copied.
  virtual void send_pieces(std::vector<message_piece>&& pieces) {
    std::string whole;
    for (const auto& piece : std::vector{std::move(pieces)})
      whole.append(piece.text).append(piece.value.view());
    send(std::move(whole), nullptr);
  }
  /// Ends the call after the queued messages. The handler is called no more, and is destroyed soon.
  virtual void finish(rpc_status status) = 0;
  /// Whether so much is queued that a stream should wait for rpc_handler::on_writable().
  virtual bool congested() const = 0;
  /// Whether the client has given up, and the handler is only not destroyed yet. May take a system call.
  virtual bool given_up() const = 0;
  /// While paused, the handler gets no messages, and flow control holds back the client.
  virtual void pause_reading(bool paused) = 0;
};

/// The service's side of a call. It is destroyed when the call is over: finished, cancelled, past its
/// deadline, or without a connection. Its destructor must not use the call.
class rpc_handler {
public:
  virtual ~rpc_handler() = default;

  /// Unless rpc_method::client_streams, this is called once, when the client has sent all.
  virtual void on_message(std::string_view message) = 0;
  /// The client of a stream sends no more.
  virtual void on_half_close() {}
  /// The call is no longer congested.
  virtual void on_writable() {}
};

struct rpc_method {
  std::string_view path; ///< "/etcdserverpb.KV/Range"
  bool client_streams = false;
  bool server_streams = false;
  /// It may wait for others without a bound, as streams do: a stopping node does not wait for it.
  bool may_wait = false;
};

class rpc_service {
public:
  virtual ~rpc_service() = default;

  virtual std::span<const rpc_method> methods() const = 0;
  /// `method` is an index into methods(). Never null, and uses only the metadata of the call yet.
  virtual std::unique_ptr<rpc_handler> open(std::size_t method, rpc_call& call) = 0;
  /// The status for a path that is not in methods().
  virtual rpc_status unknown_method(std::string_view path) const = 0;
  /// Of one message of a client.
  virtual std::size_t message_bytes_max() const = 0;
};

} // namespace troupe::net
