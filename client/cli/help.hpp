#pragma once

// What --help shows besides the options: the groups of commands, examples and exit codes.

#include "program/command_line.hpp"

namespace troupe::client {

/// Call it when `app` has all its commands. tests/client/test_cli_help.py runs the examples.
void complete_help(CLI::App& app);

} // namespace troupe::client
