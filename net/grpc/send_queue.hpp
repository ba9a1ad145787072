#pragma once

#include "net/transport/node_budget.hpp"

#include <string>
#include <vector>

namespace troupe::net {

/// The messages of one stream that are not sent yet. Counts in the memory what it owns, until a whole
/// message has been taken; shared bytes are counted by their pointer.
class grpc_send_queue {
public:
  explicit grpc_send_queue(memory_budget& memory) : memory_(memory) {}
  grpc_send_queue(const grpc_send_queue&) = delete;
  grpc_send_queue& operator=(const grpc_send_queue&) = delete;
  ~grpc_send_queue() { clear(); }

  /// A message of gRPC, which gets its prefix. Precondition: it has fewer than 2^32 bytes.
  void push_message(std::string&& start, shared_bytes rest) {
    push({std::move(start), std::move(rest), true});
  }
  void push_text(std::string&& text) { push({std::move(text), nullptr, false}); }

  std::size_t bytes() const { return bytes_; }
  /// Appends the next bytes to `out`. Precondition: it has so many.
  void take(std::size_t count, std::string& out);
  void clear();

private:
  struct part {
    std::string start;
    shared_bytes rest;
    bool prefixed = true;

    std::size_t body_bytes() const { return start.size() + (rest ? rest->size() : 0); }
    std::size_t bytes() const { return (prefixed ? 5 : 0) + body_bytes(); }
    std::size_t charge() const { return sizeof(part) + start.size(); }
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
