#pragma once

// The keys of a RangeResponse, encoded around their stored values.

#include "command/key_value.hpp"
#include "net/grpc/call.hpp"

namespace troupe::net::etcd {

class range_pieces {
public:
  /// Smaller values are copied, which costs less than a piece.
  static constexpr std::size_t shared_value_bytes_min = 512;

  /// Encodes the items as elements of the field `kvs`, after those added before.
  void add(const std::vector<key_value>& items);

  /// Returns the encoded size of the items so far.
  std::size_t bytes() const { return bytes_; }
  /// Returns the sum of message_piece::charge() over all pieces. Counting it in the memory budget is left to
  /// the caller.
  std::size_t charge() const { return charge_; }

  /// Returns the pieces of the whole response, and leaves this object empty. `head` is an encoded
  /// RangeResponse without keys, and becomes the first piece: protobuf merges messages of one type that are
  /// concatenated.
  std::vector<message_piece> take(std::string head);

private:
  std::vector<message_piece> pieces_;
  std::size_t bytes_ = 0;
  std::size_t charge_ = 0;
};

} // namespace troupe::net::etcd
