#pragma once

// troupe user, role, token and whoami.

#include "client/cli/commands.hpp"

namespace troupe::client {

/// The first line of `file`, or without one the variable TROUPE_TOKEN; empty if there is neither. A token is
/// no argument, because other users of the machine can read those.
result<std::string> read_token(const std::string& file);
/// The first line of `file`; "-" is standard input.
result<std::string> read_password_file(const std::string& file);

} // namespace troupe::client
