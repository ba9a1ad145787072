#pragma once

// Text files that operators write, however their editor has saved them.

#include "base/result.hpp"

#include <string>

namespace troupe {

/// As config::read_file, but in UTF-8 without a byte order mark; invalid_argument for what is not text.
result<std::string> read_text_file(const std::string& path);

} // namespace troupe
