#pragma once

// Two bytes of a message can become an object of a hundred when it is decoded, so its size is no bound.

#include "command/limits.hpp"

#include <google/protobuf/descriptor.h>

#include <string_view>

namespace troupe::net::etcd {

/// The largest valid transaction has one for each comparison, and two for each operation.
inline constexpr std::size_t message_parts_max = 3 * limits::operations_max;
/// What a part takes in memory, decoded and translated.
inline constexpr std::size_t message_part_bytes = 256;

/// The messages and unknown fields within an encoded message. Stops above message_parts_max, and at invalid
/// bytes.
std::size_t count_parts(std::string_view bytes, const google::protobuf::Descriptor& type);

} // namespace troupe::net::etcd
