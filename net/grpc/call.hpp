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

/// Returns the status that refuses a message of `bytes`. Its text is that of grpc-go, because clients compare
/// it.
inline rpc_status message_too_large(std::size_t bytes, std::size_t bytes_max) {
  return {rpc_code::resource_exhausted, "grpc: received message larger than max (" + std::to_string(bytes) +
                                            " vs. " + std::to_string(bytes_max) + ")"};
}

/// What is known of a call apart from its messages. The server fills it in.
struct rpc_metadata {
  credentials from = {};        ///< the token, or else the name in the client's certificate
  std::uint32_t timeout_ms = 0; ///< the client's time limit for the whole call, from `received`; 0: none
  bool requires_leader = false; ///< the client would rather fail than wait on a node without a leader
  bool as_json = false;         ///< the call came as JSON over HTTP, not as gRPC
  bool at_http_port = false;    ///< it came to troupe's HTTP port, not to the etcd port
  std::chrono::steady_clock::time_point received = {};
};

/// A part of an encoded message: `text`, followed by `value`. It lets a message include stored values without
/// copying them.
struct message_piece {
  std::string text;
  blob value = {};

  std::size_t bytes() const { return text.size() + value.size(); }
  /// Returns the bytes that the piece counts in the node's memory budget. A value that is shared with the key
  /// space takes memory of its own only if it is overwritten before it is sent, so a share of its size is
  /// enough to bound how much slow clients can hold on to.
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
  /// Returns the client's address as connection::client_address() does: for IPv6 its network, and an empty
  /// string if the client is gone.
  virtual std::string client_address() const = 0;

  /// Queues one message: `start`, followed by `rest` if that is not null. Ignored after finish().
  virtual void send(std::string&& start, shared_bytes rest) = 0;
  /// Queues one message that consists of the pieces, of which there is at least one. Ignored after finish().
  /// The default implementation copies them into one string and calls send().
  virtual void send_pieces(std::vector<message_piece>&& pieces) {
    std::string whole;
    for (const auto& piece : std::vector{std::move(pieces)})
      whole.append(piece.text).append(piece.value.view());
    send(std::move(whole), nullptr);
  }
  /// Ends the call with this status after the queued messages. The handler is not called again, and is
  /// destroyed soon. Only the first status counts.
  virtual void finish(rpc_status status) = 0;
  /// Returns whether a stream should send no more until rpc_handler::on_writable(), because too much is
  /// queued for the client or for the node's memory. send() still accepts messages.
  virtual bool congested() const = 0;
  /// Returns whether the client has given up or the call is finished, although the handler still exists. May
  /// take a system call.
  virtual bool given_up() const = 0;
  /// Stops or resumes the delivery of a client stream's messages to the handler. While it is stopped, flow
  /// control holds back the client.
  virtual void pause_reading(bool paused) = 0;
};

/// The service's side of a call. It is destroyed when the call is over: finished, cancelled, past its
/// deadline, or without a connection. Its destructor must not use the call.
class rpc_handler {
public:
  virtual ~rpc_handler() = default;

  /// Handles one message of the client; the view is valid only until this returns. Unless the method has
  /// rpc_method::client_streams, it is called once, when the client has sent its whole request.
  virtual void on_message(std::string_view message) = 0;
  /// Tells the handler that the client has ended its stream and all its messages are delivered. The handler
  /// may go on sending. Called only for methods with rpc_method::client_streams.
  virtual void on_half_close() {}
  /// Tells the handler that the call is no longer congested, so that it can go on sending.
  virtual void on_writable() {}
};

struct rpc_method {
  std::string_view path;       ///< "/etcdserverpb.KV/Range"
  bool client_streams = false; ///< the client may send any number of messages
  bool server_streams = false; ///< the handler may send any number of messages
  /// The call may wait for other clients without a bound, as Lock does. A stopping gRPC server ends such a
  /// call, like a stream, instead of waiting for it.
  bool may_wait = false;
};

/// The methods that a server offers. It makes one handler for each call.
class rpc_service {
public:
  virtual ~rpc_service() = default;

  virtual std::span<const rpc_method> methods() const = 0;
  /// Creates the handler for a new call, and never returns null. `method` is an index into methods(). Until
  /// this returns, the handler may use nothing of the call but metadata().
  virtual std::unique_ptr<rpc_handler> open(std::size_t method, rpc_call& call) = 0;
  /// Returns the status that ends a call whose path is not in methods(). `path` is cut to 200 bytes.
  virtual rpc_status unknown_method(std::string_view path) const = 0;
  /// Returns the largest size of a client's message, also after decompression. The server ends a call with a
  /// larger one before the handler sees it.
  virtual std::size_t message_bytes_max() const = 0;
};

} // namespace troupe::net
