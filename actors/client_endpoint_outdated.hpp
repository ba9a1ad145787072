#pragma once

// Tells clients of version 0.1.0, whose protocol has no feature level, that they are too old.

#include "base/result.hpp"
#include "command/request.hpp"

#include <string>
#include <vector>

namespace troupe {

/// The level that such a client announces. Answers that are encoded at this level have its batch version.
inline constexpr feature_level outdated_client_level = 0;

/// Answers a batch of such a client, without carrying out any of its requests.
result<std::vector<answer>> refuse_outdated_client(std::string requests);

} // namespace troupe
