#pragma once

// Tells clients of version 0.1.0, whose protocol has no feature level, that they are too old.

#include "base/result.hpp"
#include "command/request.hpp"

#include <string>
#include <vector>

namespace troupe {

/// The feature level that such a client announces. Answers that are encoded at this level have the batch
/// version that the client can read.
inline constexpr feature_level outdated_client_level = 0;

/// Returns one answer for each request in the encoded batch of such a client, without carrying out any. All
/// are refused as invalid, except that opening a session seems to succeed: the client would retry a refused
/// session until its timeout, but reports a refused write at once. Fails if the batch has another version or
/// cannot be decoded.
result<std::vector<answer>> refuse_outdated_client(std::string requests);

} // namespace troupe
