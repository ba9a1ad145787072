#pragma once

// A library to preload (LD_PRELOAD). It keeps all unsynced changes of the files under one folder in memory,
// so that kill -9 loses what a power cut would lose.
//
//   DROP_UNSYNCED_FOLDER         the folder; without it the library does nothing
//   DROP_UNSYNCED_LIE            a path: while this file exists, every sync reports success and does nothing
//   DROP_UNSYNCED_EARLY_PERCENT  percentage of written pages that reach the disk before the sync (default 0)
//
// Modelled: content and length of regular files (durable after fsync or fdatasync of the file), and names
// (durable after fsync of the folder). Not modelled: stdio streams that write, shared writable mappings, and
// copy_file_range and sendfile on a file with unsynced content. Where these could give a wrong result, the
// library prints a message and aborts. Reading through a stream or a mapping returns only synced data.
// Permissions and times are durable at once.
//
// This header declares what the interposed functions of tests/preload/interposed.cpp do after unpacking their
// arguments. Return values are those of the system calls: -1 and errno on an error.

#include "tests/preload/name_journal.hpp"
#include "tests/preload/overlay.hpp"

#include <memory>
#include <mutex>
#include <string>
#include <sys/stat.h>
#include <sys/uio.h>

namespace drop_unsynced {

/// The result of one open(); descriptors made by dup() share it.
struct open_file {
  std::shared_ptr<overlay> content;
  std::mutex mutex; ///< protects `position`
  std::uint64_t position = 0;
  bool append = false;
  bool sync_each_write = false;
  bool readable = true;
  bool writable = true;
};

/// The file of a descriptor, or null if it is not under the folder. Takes no lock for descriptors that never
/// were.
std::shared_ptr<open_file> file_of(int fd);

int open_any(int folder_fd, const char* path, int flags, unsigned mode);
int close_any(int fd);
int sync_any(int fd, bool data_only);
/// Call after `from` was duplicated to `to`. Returns `to`.
int share(int from, int to);

ssize_t read_on(open_file& file, void* data, std::size_t size);
ssize_t write_on(open_file& file, const void* data, std::size_t size);
ssize_t write_at(open_file& file, const void* data, std::size_t size, std::uint64_t at);
off_t seek(open_file& file, off_t at, int whence);
int allocate(open_file& file, int mode, off_t at, off_t size);

/// An absolute path without links in its folder part; empty if the folder does not exist.
std::string canonical(const char* path, int folder_fd);
/// The journal for a canonical path; null if the path is not under the folder.
name_journal* names_for(const std::string& path);
/// Sets the length of a file as the program sees it. False if the length of the real file is correct.
bool length_of(dev_t device, ino_t inode, std::uint64_t* length);
bool has_unsynced_content(int fd);

int fail_with(int code);
[[noreturn]] void refuse(const char* why);

/// Calls `each(base, length)` for the parts until one transfers less than its length. Returns the sum, or -1
/// if the first call fails.
template <class F>
ssize_t over_parts(const iovec* parts, int count, F each) {
  ssize_t total = 0;
  for (int i = 0; i < count; ++i) {
    const ssize_t n = each(parts[i].iov_base, parts[i].iov_len);
    if (n < 0) return total > 0 ? total : n;
    total += n;
    if (static_cast<std::size_t>(n) < parts[i].iov_len) break;
  }
  return total;
}

} // namespace drop_unsynced
