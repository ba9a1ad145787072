#include "client/cli/backup_stream.hpp"

#include "backup/object_format.hpp"
#include "formats/files/byte_source.hpp"
#include "formats/files/signatures.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <string_view>

namespace troupe::client {

namespace {

/// These paths are links, perhaps to a file. Replacing a link would leave the file empty.
std::optional<int> descriptor_named(std::string_view path) {
  if (path == "-" || path == "/dev/stdout") return STDOUT_FILENO;
  if (path == "/dev/stdin") return STDIN_FILENO;
  if (path == "/dev/stderr") return STDERR_FILENO;
  for (const std::string_view directory : {"/dev/fd/", "/proc/self/fd/"}) {
    if (!path.starts_with(directory)) continue;
    int number = 0;
    const auto* end = path.data() + path.size();
    const auto read = std::from_chars(path.data() + directory.size(), end, number);
    if (read.ec == std::errc{} && read.ptr == end) return number;
  }
  return std::nullopt;
}

bool is_pipe(const std::string& path) {
  std::error_code reported_by_open;
  return std::filesystem::is_fifo(path, reported_by_open) ||
         std::filesystem::is_socket(path, reported_by_open);
}

/// /dev/null may take both.
bool gets_messages(int descriptor) {
  struct stat stream {};
  struct stat messages {};
  return ::fstat(descriptor, &stream) == 0 && ::fstat(STDERR_FILENO, &messages) == 0 &&
         !S_ISCHR(stream.st_mode) && stream.st_dev == messages.st_dev && stream.st_ino == messages.st_ino;
}

int write_whole(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return errno;
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return 0;
}

/// Passes the path on. Whoever opens the file next reports all other faults.
result<std::string> unless_other_format(const std::string& path, const std::string& name) {
  if (std::error_code unknown; std::filesystem::is_directory(path, unknown))
    return failure{failure_kind::invalid, name + ": is a directory; a continuous backup needs --from"};
  std::string head;
  auto from = files::byte_source::open(path);
  if (!from || !from->can_rewind() || !from->read_some(head, files::head_bytes)) return path;
  // A backup begins with a checksum, which may equal the signature of another format.
  if (storage::snapshot_reader::open(real_file_system(), path)) return path;
  if (head.starts_with(backup::archive_magic))
    return failure{failure_kind::invalid, name + ": is a part of a continuous backup; give its whole target"};
  if (head.starts_with("{\""))
    return failure{failure_kind::invalid, name + ": is JSON, not a backup; troupe import reads it"};
  // The magic number of bbolt, behind the header of its first page.
  if (head.size() >= 20 && head.compare(16, 4, "\xed\xda\x0c\xed") == 0)
    return failure{failure_kind::invalid,
                   name + ": is a snapshot of etcd, not a backup of troupe; restore it with etcdutl, and "
                          "copy that etcd with troupe import --etcd"};
  const auto format = files::binary_format_of(head);
  if (!format || format->unpacker.empty()) return path;
  return failure{failure_kind::invalid, name + ": is " + std::string{format->name} +
                                            "; unpack it first, with " + std::string{format->unpacker}};
}

} // namespace

int backup_stream::write_file(int file, std::uint64_t bytes) const {
  std::string chunk(files::chunk_bytes, '\0');
  for (std::uint64_t offset = 0; offset < bytes;) {
    const auto got = ::pread(file, chunk.data(), chunk.size(), static_cast<off_t>(offset));
    if (got <= 0) return got < 0 ? errno : EIO;
    const auto size = static_cast<std::size_t>(got);
    if (const int error = write_whole(descriptor, {chunk.data(), size}); error != 0) return error;
    offset += size;
  }
  // Pipes and most devices cannot be synced.
  return ::fsync(descriptor) == 0 || errno == EINVAL ? 0 : errno;
}

result<std::optional<backup_stream>> open_backup_stream(const std::string& argument) {
  auto descriptor = descriptor_named(argument);
  if (!descriptor && !is_pipe(argument)) return std::optional<backup_stream>{};
  const auto name = argument == "-" ? "standard output" : argument;
  const auto refuse = [&](const std::string& why) { return failure{failure_kind::invalid, name + why}; };
  if (!descriptor) descriptor = ::open(argument.c_str(), O_WRONLY | O_CLOEXEC);
  const int flags = *descriptor < 0 ? -1 : ::fcntl(*descriptor, F_GETFL);
  if (flags < 0) return refuse(std::string{": "} + std::strerror(errno));
  if ((flags & O_ACCMODE) == O_RDONLY) return refuse(" is not open for writing");
  if (::isatty(*descriptor) != 0) return refuse(" is a terminal; redirect it, or name a file");
  if (gets_messages(*descriptor))
    return refuse(" is standard error too, so messages would damage the backup; keep them apart");
  return std::optional{backup_stream{*descriptor, name}};
}

result<std::string> backup_to_read(const std::string& argument) {
  const bool is_standard_input = argument == "-" || argument == "/dev/stdin";
  if (!is_standard_input && !is_pipe(argument)) return unless_other_format(argument, argument);
  if (is_standard_input && ::isatty(STDIN_FILENO) != 0)
    return failure{failure_kind::invalid, "standard input is a terminal; redirect it, or name a file"};
  // A file behind standard input is copied too: this user may not be allowed to open it again.
  auto from = files::byte_source::open_argument(is_standard_input ? "-" : argument, "FILE");
  if (!from) return failure{failure_kind::invalid, from.error().detail};
  const auto copy = from->copy_to_descriptor();
  if (!copy) return failure{failure_kind::invalid, copy.error().detail};
  return unless_other_format(path_of_descriptor(*copy), from->name());
}

std::string path_of_descriptor(int descriptor) {
  return "/proc/self/fd/" + std::to_string(descriptor);
}

std::string without_path(std::string message, const std::string& path, const std::string& name) {
  if (const auto at = message.find(path); at != std::string::npos) message.replace(at, path.size(), name);
  return message;
}

} // namespace troupe::client
