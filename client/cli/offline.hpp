#pragma once

// `troupe recover`, and `restore` with --new-dir. They run in troupe-recover, a program beside this one,
// because the client does not contain the code that reads data directories.

#include "client/cli/options.hpp"

#include <optional>

namespace troupe::client {

/// Replaces the process if the line has such a command, or asks for its help; returns the exit code if that
/// is refused or fails. None for any other line. `app` has the options of every command, and no commands.
std::optional<exit_code> run_offline(const CLI::App& app, int argc, char** argv);

} // namespace troupe::client
