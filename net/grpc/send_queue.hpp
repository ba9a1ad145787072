#pragma once

#include "net/grpc/call.hpp"
#include "net/transport/node_budget.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::net {

/// The messages of one stream that are not sent yet. Each message or piece counts in the memory budget with
/// message_piece::charge() until all its bytes have been taken. Shared bytes are not counted here, because
/// node_budget::share() has counted them.
class grpc_send_queue {
public:
  explicit grpc_send_queue(memory_budget& memory) : memory_(memory) {}
  grpc_send_queue(const grpc_send_queue&) = delete;
  grpc_send_queue& operator=(const grpc_send_queue&) = delete;
  ~grpc_send_queue() { clear(); }

  /// Queues one gRPC message: its five-byte prefix, `start`, and `rest` if that is not null. Precondition: it
  /// has fewer than 2^32 bytes.
  void push_message(std::string&& start, shared_bytes rest) {
    const auto bytes = static_cast<std::uint32_t>(start.size() + (rest ? rest->size() : 0));
    push({{std::move(start)}, std::move(rest), bytes});
  }
  /// Queues one gRPC message that consists of its prefix and the pieces, of which there is at least one.
  /// `bytes` is their total size.
  void push_message(std::vector<message_piece>&& pieces, std::uint32_t bytes);
  /// Queues bytes without a prefix, for the body of a plain HTTP answer.
  void push_text(std::string&& text) { push({{std::move(text)}, nullptr, std::nullopt}); }

  /// Returns the number of unsent bytes, including prefixes.
  std::size_t bytes() const { return bytes_; }
  /// Moves the next `count` bytes to the end of `out`. Precondition: count <= bytes().
  void take(std::size_t count, std::string& out);
  void clear();

private:
  /// A whole message, one piece of a message, or plain text.
  struct part {
    message_piece start;
    shared_bytes rest;                   ///< follows `start`; may be null
    std::optional<std::uint32_t> begins; ///< if the part begins a message: the size to write in its prefix

    std::size_t bytes() const { return (begins ? 5 : 0) + start.bytes() + (rest ? rest->size() : 0); }
    std::size_t charge() const { return start.charge(); }
  };

  void push(part&& next);
  /// Drops the first unsent part, and releases its memory. Updating `bytes_` is left to the caller.
  void pop();

  memory_budget& memory_;
  std::vector<part> parts_;
  std::size_t first_ = 0;  ///< the index of the first part that is not wholly sent
  std::size_t offset_ = 0; ///< the bytes of that part that are sent
  std::size_t bytes_ = 0;
};

} // namespace troupe::net
