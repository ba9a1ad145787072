#pragma once

// Backups that go to, or come from, something other than a file: standard output and input, and pipes.

#include "client/failure.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace troupe::client {

struct backup_stream {
  int descriptor = -1; ///< stays open until the process ends
  std::string name;    ///< for messages

  /// Writes the `bytes` of an open file, and syncs them if the stream leads to a file. 0, or as in errno.
  int write_file(int file, std::uint64_t bytes) const;
};

/// The stream that the argument names: "-", a descriptor such as /dev/stdout or /dev/fd/3, or a named pipe.
/// None for any other path. Refuses a terminal, and a stream that gets the messages too.
result<std::optional<backup_stream>> open_backup_stream(const std::string& argument);

/// A path at which the backup can be read at any offset, also after exec. That is the argument, unless it is
/// "-" or a pipe, which is copied to a file without a name in TMPDIR. Refuses a terminal, and a
/// file that is compressed or JSON.
result<std::string> backup_to_read(const std::string& argument);

std::string path_of_descriptor(int descriptor);

/// The message with `name` in place of a path that means nothing to the user.
std::string without_path(std::string message, const std::string& path, const std::string& name);

} // namespace troupe::client
