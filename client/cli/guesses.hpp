#pragma once

// Translates what users of redis-cli, etcdctl and similar programs type first. The result is only ever shown,
// and never run.

#include "program/command_line.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::client {

/// Returns the name of the command of `parent` that a word probably means, or an empty string.
std::string meant_command(const CLI::App& parent, const std::string& word);

/// Says how troupe does what this command or option of another program does. Returns an empty string if it is
/// not known.
std::string advice_for_task(const std::string& word);

/// Returns a valid command line for one that `app` has just failed to parse, if it can tell what was meant.
/// Both begin with the program. It parses its attempts with `app`, which overwrites the options.
std::optional<std::vector<std::string>> meant_line(CLI::App& app, std::vector<std::string> line);

/// Returns the innermost command that `app` has parsed, or else `app` itself.
const CLI::App& chosen_command(const CLI::App& app);

} // namespace troupe::client
