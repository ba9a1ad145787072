#pragma once

// trouped --initial-admin-token-file: reads the token that the operator has chosen for the first
// administrator.

#include "base/result.hpp"
#include "command/access.hpp"

#include <functional>
#include <string>

namespace troupe {

/// For raft_options::initial_token; empty if `file` is. The token is the one line of the file, without a byte
/// order mark and blanks around it. An error is a sentence for the operator, and never shows the content.
result<std::function<add_token()>> read_initial_token(const std::string& file);

} // namespace troupe
