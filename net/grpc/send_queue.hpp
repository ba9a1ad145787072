#pragma once

#include "net/grpc/call.hpp"
#include "net/transport/node_budget.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::net {

/// The messages of one stream that are not sent yet. Counts in the memory what it owns, until a whole
/// message or piece has been taken; shared bytes are counted by their pointer.
class grpc_send_queue {
public:
  explicit grpc_send_queue(memory_budget& memory) : memory_(memory) {}
  grpc_send_queue(const grpc_send_queue&) = delete;
  grpc_send_queue& operator=(const grpc_send_queue&) = delete;
  ~grpc_send_queue() { clear(); }

  /// A message of gRPC, which gets its prefix. Precondition: it has fewer than 2^32 bytes.
  void push_message(std::string&& start, shared_bytes rest) {
    const auto bytes = static_cast<std::uint32_t>(start.size() + (rest ? rest->size() : 0));
    push({{std::move(start)}, std::move(rest), bytes});
  }
  /// Likewise. `bytes`: of all pieces, of which there is at least one.
  void push_message(std::vector<message_piece>&& pieces, std::uint32_t bytes);
  void push_text(std::string&& text) { push({{std::move(text)}, nullptr, std::nullopt}); }

  std::size_t bytes() const { return bytes_; }
  /// Appends the next bytes to `out`. Precondition: it has so many.
  void take(std::size_t count, std::string& out);
  void clear();

private:
  struct part {
    message_piece start;
    shared_bytes rest;
    std::optional<std::uint32_t> begins; ///< a message of so many bytes

    std::size_t bytes() const { return (begins ? 5 : 0) + start.bytes() + (rest ? rest->size() : 0); }
    std::size_t charge() const { return start.charge(); }
  };

  void push(part&& next);
  void pop();

  memory_budget& memory_;
  std::vector<part> parts_;
  std::size_t first_ = 0;  ///< those before it are sent
  std::size_t offset_ = 0; ///< sent of the first
  std::size_t bytes_ = 0;
};

} // namespace troupe::net
