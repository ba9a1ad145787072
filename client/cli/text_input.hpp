#pragma once

// Files and standard input as arguments of commands. Every failure is failure_kind::invalid and names the
// file. `path` and `missing` are those of files::byte_source::open_argument.

#include "client/failure.hpp"
#include "command/limits.hpp"

#include <string>

namespace CLI {
class App;
}

namespace troupe::client {

/// JSON needs up to six characters for a byte, so longer input cannot fit into a command.
inline constexpr std::size_t input_bytes_max = 6 * limits::command_bytes_max;

/// All bytes, unchanged.
result<std::string> read_bytes(const std::string& path, const std::string& missing);
/// All text, as files::text_reader returns it. `encoding`: none if the command has no option for it.
result<std::string> read_text(const std::string& path, const std::string& missing,
                              const std::optional<std::string>& encoding,
                              const char* binary_advice = "JSON is expected");

void add_encoding_option(CLI::App* command, std::string& encoding);

} // namespace troupe::client
