#pragma once

// The keys of a RangeResponse, encoded around their stored values.

#include "command/key_value.hpp"
#include "net/grpc/call.hpp"

namespace troupe::net::etcd {

class range_pieces {
public:
  /// Smaller values are copied, which costs less than a piece.
  static constexpr std::size_t shared_value_bytes_min = 512;

  /// Behind those added before.
  void add(const std::vector<key_value>& items);

  std::size_t bytes() const { return bytes_; }
  /// As message_piece::charge().
  std::size_t charge() const { return charge_; }

  /// The whole response, and then this is empty. `head`: a RangeResponse without keys, encoded; messages of
  /// one type merge when they are joined.
  std::vector<message_piece> take(std::string head);

private:
  std::vector<message_piece> pieces_;
  std::size_t bytes_ = 0;
  std::size_t charge_ = 0;
};

} // namespace troupe::net::etcd
