#pragma once

// troupe user, role, token and whoami.

#include "client/cli/commands.hpp"
#include "client/command_line.hpp"

#include <functional>
#include <map>

namespace troupe::client {

using cli_action = std::function<exit_code(const cli_options&)>;

void add_access_commands(CLI::App& app, std::map<CLI::App*, cli_action>& actions);

/// The first line of `file`, or without one the variable TROUPE_TOKEN; empty if there is neither. A token is
/// no argument, because other users of the machine can read those.
result<std::string> read_token(const std::string& file);

} // namespace troupe::client
