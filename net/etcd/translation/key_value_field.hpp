#pragma once

// Encodes a KeyValue around its stored value. Through libprotobuf, each value would be copied three times.

#include "command/key_value.hpp"
#include "net/etcd/rpc.pb.h"

namespace troupe::net::etcd {

/// Appends the tag and the length of a length-delimited protobuf field with `bytes` bytes of content.
/// Precondition: the field's `number` is below 16.
void append_field_head(std::string& out, int number, std::size_t bytes);

/// Use one object for many items, since it keeps its buffers between calls.
class key_value_field {
public:
  /// Appends `item` as the field `number`, of type KeyValue, except for the bytes of its value. The caller
  /// must put these directly after it. Precondition: `number` is below 16.
  void append_head(std::string& out, int number, const key_value& item);

private:
  etcdserverpb::KeyValue without_value_;
  std::string value_head_;
};

} // namespace troupe::net::etcd
