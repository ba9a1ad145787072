#pragma once

// The JSON form of etcd's messages.

#include "base/result.hpp"

#include <google/protobuf/message.h>

#include <string>
#include <string_view>
#include <vector>

namespace troupe::net::etcd {

/// Messages in one request body.
inline constexpr std::size_t json_messages_max = 10'000;

/// The JSON objects of a body, one after the other, as encoded messages of this type.
///
/// Unknown fields are ignored, but unknown names of an enum and bad base64 are errors. protobuf's own reader
/// cannot do both, and would silently compare a version in place of a misspelt target.
result<std::vector<std::string>> read_json_messages(std::string_view body,
                                                    const google::protobuf::Message& type);

result<std::string> json_of_message(const std::string& encoded, const google::protobuf::Message& type);

} // namespace troupe::net::etcd
