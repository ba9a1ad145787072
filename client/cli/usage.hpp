#pragma once

// A wrong command line gets an explanation.

#include "client/cli/commands.hpp"
#include "program/command_line.hpp"

#include <string>

namespace troupe::client {

/// Whether the arguments ask for JSON output; for errors in the arguments themselves.
bool asks_for_json(int argc, char** argv);
/// What is wrong with the command line that `app` could not parse, and which command may have been meant.
/// `line` is what was parsed, and `rest` is what follows it: the program that a watch or a lock runs.
std::string explain(CLI::App& app, const CLI::ParseError& error, std::vector<std::string> line,
                    const std::vector<std::string>& rest);
/// The help of a command, named by its words, such as {"member", "add"}; without words that of the program.
result<std::string> help_for(const CLI::App& app, const std::vector<std::string>& words);

} // namespace troupe::client
