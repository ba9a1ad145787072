#pragma once

// Encodes a KeyValue around its stored value. Through libprotobuf, each value would be copied three times.

#include "command/key_value.hpp"
#include "net/etcd/rpc.pb.h"

namespace troupe::net::etcd {

/// Appends what precedes the bytes of a field whose number is below 16.
void append_field_head(std::string& out, int number, std::size_t bytes);

/// Meant to be used again, since its message keeps its memory.
class key_value_field {
public:
  /// Appends a field of type KeyValue up to its value, whose bytes have to follow.
  void append_head(std::string& out, int number, const key_value& item);

private:
  etcdserverpb::KeyValue without_value_;
  std::string value_head_;
};

} // namespace troupe::net::etcd
