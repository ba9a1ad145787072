#pragma once

// The JSON form of etcd's messages.

#include "base/result.hpp"

#include <google/protobuf/message.h>

#include <string>
#include <string_view>
#include <vector>

namespace troupe::net::etcd {

/// The most messages in one request body.
inline constexpr std::size_t json_messages_max = 10'000;

/// Reads the JSON objects of a body, which follow one another, and returns them as encoded messages of the
/// same type as `type`, whose content is ignored. A blank body has none. Fails with errc::too_large if there
/// are more than json_messages_max, and with errc::invalid_argument if one is invalid or has more than
/// message_parts_max nested objects.
///
/// Unknown fields are ignored, but unknown names of an enum and bad base64 are errors. protobuf's own reader
/// cannot do both, and would silently compare a version in place of a misspelt target.
result<std::vector<std::string>> read_json_messages(std::string_view body,
                                                    const google::protobuf::Message& type);

/// Converts an encoded message of this type to JSON, with the field names of rpc.proto. Fails with
/// errc::invalid_argument if protobuf cannot print it. Any thread may call it.
result<std::string> json_of_message(const std::string& encoded, const google::protobuf::Message& type);

} // namespace troupe::net::etcd
