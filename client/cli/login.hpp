#pragma once

// troupe login and troupe logout: tokens that are kept in a file, each for one endpoint.

#include "client/cli/options.hpp"

namespace troupe::client {

/// The token that was saved for all of these endpoints; empty: there is none.
std::string saved_token(const cli_options& o);

void add_login_commands(CLI::App& app, cli_actions& actions);

} // namespace troupe::client
