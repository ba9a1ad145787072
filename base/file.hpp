#pragma once

// The interface to the disk. All code that touches files takes a file_system&, so that tests can simulate
// power cuts and failures (tests/support/fault_file.hpp).
//
// Errors: errc::disk_full for ENOSPC and EDQUOT, errc::not_found where stated, errc::inaccessible for a path
// that this process may not use, errc::io_error for the rest; the detail names the path and the system's
// message. After a failed write or sync the content of the file is unknown: the caller must stop using it.

#include "base/result.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// Whether a program that reads a data folder at its start has to doubt the disk: bytes are damaged, or input
/// or output failed. A full disk, a missing permission or a wrong folder has a cause that a person can
/// remove.
inline bool is_disk_in_doubt(const error& e) {
  return e.code == errc::corrupt || e.code == errc::io_error;
}

/// An open file. Not thread-safe; one owner. The destructor closes it without syncing.
class file {
public:
  virtual ~file() = default;

  /// Reads up to `size` bytes at `offset` into `buffer` and returns the count, which is smaller than `size`
  /// only at the end of the file.
  virtual result<std::size_t> read(std::uint64_t offset, char* buffer, std::size_t size) = 0;
  /// Writes all of `bytes` at `offset`, extending the file as needed. Durable only after sync().
  virtual result<void> write(std::uint64_t offset, std::string_view bytes) = 0;
  /// fdatasync: content and size are on stable storage when it returns without error.
  virtual result<void> sync() = 0;
  /// Reserves disk space for the first `size` bytes (posix_fallocate) and extends the file to them; new bytes
  /// read as zero. Never shrinks the file.
  virtual result<void> allocate(std::uint64_t size) = 0;
  /// Sets the size of the file: cuts it, or extends it with zeros.
  virtual result<void> truncate(std::uint64_t size) = 0;
  virtual result<std::uint64_t> size() = 0;
};

/// An exclusive lock on a file, released by the destructor and when the process ends.
class file_lock {
public:
  virtual ~file_lock() = default;
};

enum class open_mode {
  read,       ///< must exist
  read_write, ///< must exist
  create,     ///< must not exist; read and write
  replace,    ///< created, or emptied if it exists; read and write
};

/// Paths are absolute or relative to the process; '/' separates. Thread-safe.
class file_system {
public:
  virtual ~file_system() = default;

  /// errc::not_found if the file must exist and does not; errc::invalid_argument if it must not exist and
  /// does.
  virtual result<std::unique_ptr<file>> open(const std::string& path, open_mode mode) = 0;
  /// Names (not paths) of the files and folders in a folder, sorted. errc::not_found if the folder does not
  /// exist.
  virtual result<std::vector<std::string>> list(const std::string& folder) = 0;
  virtual result<bool> exists(const std::string& path) = 0;
  /// Replaces `to` atomically. Durable only after sync_folder of the folder.
  virtual result<void> rename(const std::string& from, const std::string& to) = 0;
  virtual result<void> remove(const std::string& path) = 0;
  /// Creates the folder and its parents; no error if it exists.
  virtual result<void> make_folder(const std::string& folder) = 0;
  /// fsync of the folder: makes all names created, replaced and removed in it durable.
  virtual result<void> sync_folder(const std::string& folder) = 0;
  /// Free bytes on the file system of the folder. Other processes may use them at any time. unlimited_space
  /// if the file system does not report it.
  virtual result<std::uint64_t> space(const std::string& folder) {
    (void)folder;
    return unlimited_space;
  }
  static constexpr std::uint64_t unlimited_space = UINT64_MAX;
  /// Size of the file system of the folder in bytes, used and free; 0 if the file system does not report it.
  virtual result<std::uint64_t> capacity(const std::string& folder) {
    (void)folder;
    return std::uint64_t{0};
  }
  /// Takes an exclusive lock on the file, which is created if necessary. errc::locked if another process, or
  /// this one, holds it.
  virtual result<std::unique_ptr<file_lock>> lock(const std::string& path) = 0;
};

/// Ends the detail of an error if no further file can be opened. Its code is errc::disk_full, because the
/// written data is intact too, and the condition can pass.
inline constexpr std::string_view open_files_advice =
    "; raise the limit of open files (ulimit -n, LimitNOFILE)";
/// Whether more space on the disk would help.
inline bool lacks_disk_space(const error& e) {
  return e.code == errc::disk_full && e.detail.find(open_files_advice) == std::string::npos;
}

/// The files of the operating system. The object exists until the program ends.
file_system& real_file_system();

} // namespace troupe
