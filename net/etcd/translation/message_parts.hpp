#pragma once

// Two bytes of a message can become an object of a hundred when it is decoded, so its size is no bound.

#include "command/limits.hpp"

#include <google/protobuf/descriptor.h>

#include <string_view>

namespace troupe::net::etcd {

/// The most parts of one request; a part is a nested message or an unknown field. The largest valid
/// transaction has one for each comparison, and two for each operation.
inline constexpr std::size_t message_parts_max = 3 * limits::operations_max;
/// What a part takes in memory, decoded and translated.
inline constexpr std::size_t message_part_bytes = 256;

/// Returns the number of nested messages and unknown fields, at any depth, in an encoded message. Stops at
/// message_parts_max + 1. At invalid bytes it returns the count so far, and reports no error.
std::size_t count_parts(std::string_view bytes, const google::protobuf::Descriptor& type);

} // namespace troupe::net::etcd
