#pragma once

// Reads the arguments of all programs with CLI11, and mends what CLI11 2.1 makes of valid ones.

#include <CLI/CLI.hpp>

#include <string>

namespace troupe::client {

/// Does what CLI::App::parse does, and throws what it throws, except that
/// * the value of "--data-dir=" is empty. For CLI11 it is the next argument, such as "--check-config";
/// * a value that begins with "--" has to follow a '=': in "--data-dir $UNSET --check-config" it is missing;
/// * "++" is an argument like any other. For CLI11 it ends the arguments of a command.
void parse_command_line(CLI::App& app, int argc, const char* const* argv);

// Transformations for CLI::Option::transform(). They return what is wrong with the text, or nothing.

/// A decimal number of 64 bits. CLI11 would read 010 as 8, -1 as 2^64 - 1, and replace numbers that are too
/// large by the largest.
std::string read_natural_number(std::string& text);
std::string read_whole_number(std::string& text);
/// Converts a time as in a cluster file, such as 500ms or 10s, into milliseconds.
std::string read_time(std::string& text);
/// The same for the time until a key ends, which may also be "keep".
std::string read_ttl(std::string& text);

/// For CLI::Option::check(). For arguments that mean something else when they are missing: an empty one comes
/// from a shell variable that has no value.
std::string refuse_empty(const std::string& text);

} // namespace troupe::client
