#pragma once

// The key of an embedding endpoint, from a file that may change while the node runs.

#include "base/result.hpp"

#include <functional>
#include <string>

namespace troupe {

/// An error if the file has no key now. The function, which is thread-safe, reads the file at each call. It
/// returns the last key while the file is unusable, and if it is a pipe.
result<std::function<std::string()>> open_api_key(const std::string& path);

} // namespace troupe
