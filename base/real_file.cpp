#include "base/file.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

namespace troupe {

namespace {

errc code_of(int number) {
  switch (number) {
  case ENOENT: return errc::not_found;
  case ENOSPC:
  case EDQUOT:
  case EMFILE:
  case ENFILE: return errc::disk_full;
  case EACCES:
  case EPERM:
  case EROFS:
  case EEXIST:
  case EISDIR:
  case ENOTDIR:
  case ELOOP:
  case ENAMETOOLONG:
  case ENOLCK:
  case EOPNOTSUPP: return errc::inaccessible;
  default: return errc::io_error;
  }
}

error os_error(int number, const std::string& what, const std::string& path) {
  // Its target may be on a volume that is not mounted, so it must not count as absent or empty.
  if (struct stat status{};
      number == ENOENT && ::lstat(path.c_str(), &status) == 0 && S_ISLNK(status.st_mode))
    return error{errc::inaccessible, path + ": " + what + ": the target of this symbolic link is missing"};
  auto detail = path + ": " + what + ": " + std::generic_category().message(number);
  if (number == EMFILE || number == ENFILE) detail += open_files_advice;
  return error{code_of(number), std::move(detail)};
}

/// For changes of an open file, which was accessible. The kernel makes a file system read-only after an error
/// of its disk.
error change_error(int number, const std::string& what, const std::string& path) {
  auto e = os_error(number, what, path);
  if (e.code == errc::inaccessible) e.code = errc::io_error;
  return e;
}

/// Repeats a system call that a signal interrupted before it had an effect.
template <class Call>
auto retry(Call call) {
  for (;;) {
    auto outcome = call();
    if (outcome != -1 || errno != EINTR) return outcome;
  }
}

/// Owns a descriptor.
class descriptor {
public:
  explicit descriptor(int fd) : fd_(fd) {}
  descriptor(const descriptor&) = delete;
  descriptor& operator=(const descriptor&) = delete;
  ~descriptor() {
    // Not repeated on EINTR: Linux has released the descriptor by then.
    if (fd_ >= 0) ::close(fd_);
  }
  int get() const { return fd_; }

private:
  int fd_;
};

class real_file final : public file {
public:
  real_file(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}

  result<std::size_t> read(std::uint64_t offset, char* buffer, std::size_t size) override {
    std::size_t done = 0;
    while (done < size) {
      auto n = retry(
          [&] { return ::pread(fd_.get(), buffer + done, size - done, static_cast<off_t>(offset + done)); });
      if (n < 0) return os_error(errno, "read", path_);
      if (n == 0) break;
      done += static_cast<std::size_t>(n);
    }
    return done;
  }

  result<void> write(std::uint64_t offset, std::string_view bytes) override {
    while (!bytes.empty()) {
      auto n =
          retry([&] { return ::pwrite(fd_.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset)); });
      if (n < 0) return change_error(errno, "write", path_);
      if (n == 0) return error{errc::io_error, path_ + ": write: nothing was written"};
      bytes.remove_prefix(static_cast<std::size_t>(n));
      offset += static_cast<std::uint64_t>(n);
    }
    return {};
  }

  result<void> sync() override {
    if (retry([&] { return ::fdatasync(fd_.get()); }) != 0) return change_error(errno, "fdatasync", path_);
    return {};
  }

  result<void> allocate(std::uint64_t size) override {
    int outcome = EINTR;
    while (outcome == EINTR)
      outcome = ::posix_fallocate(fd_.get(), 0, static_cast<off_t>(size));
    if (outcome != 0) return change_error(outcome, "allocate", path_);
    return {};
  }

  result<void> truncate(std::uint64_t size) override {
    if (retry([&] { return ::ftruncate(fd_.get(), static_cast<off_t>(size)); }) != 0)
      return change_error(errno, "truncate", path_);
    return {};
  }

  result<std::uint64_t> size() override {
    struct stat status {};
    if (::fstat(fd_.get(), &status) != 0) return os_error(errno, "stat", path_);
    return static_cast<std::uint64_t>(status.st_size);
  }

private:
  descriptor fd_;
  std::string path_;
};

class real_lock final : public file_lock {
public:
  explicit real_lock(int fd) : fd_(fd) {}

private:
  descriptor fd_; ///< closing it releases the lock
};

int open_flags(open_mode mode) {
  switch (mode) {
  case open_mode::read: return O_RDONLY;
  case open_mode::read_write: return O_RDWR;
  case open_mode::create: return O_RDWR | O_CREAT | O_EXCL;
  case open_mode::replace: return O_RDWR | O_CREAT | O_TRUNC;
  }
  return O_RDONLY;
}

class real_files final : public file_system {
public:
  result<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override {
    auto fd = retry([&] { return ::open(path.c_str(), open_flags(mode) | O_CLOEXEC, 0640); });
    if (fd < 0) {
      if (errno == EEXIST) return error{errc::invalid_argument, path + ": exists already"};
      return os_error(errno, "open", path);
    }
    return std::unique_ptr<file>{std::make_unique<real_file>(fd, path)};
  }

  result<std::vector<std::string>> list(const std::string& folder) override {
    std::error_code failure;
    std::vector<std::string> names;
    std::filesystem::directory_iterator it{folder, failure};
    while (!failure && it != std::filesystem::directory_iterator{}) {
      names.push_back(it->path().filename().string());
      it.increment(failure);
    }
    if (failure) return os_error(failure.value(), "list", folder);
    std::sort(names.begin(), names.end());
    return names;
  }

  result<bool> exists(const std::string& path) override {
    struct stat status {};
    if (::stat(path.c_str(), &status) == 0) return true;
    const auto why = os_error(errno == ENOTDIR ? ENOENT : errno, "stat", path);
    if (why.code == errc::not_found) return false;
    return why;
  }

  result<void> rename(const std::string& from, const std::string& to) override {
    if (::rename(from.c_str(), to.c_str()) != 0) return os_error(errno, "rename to " + to, from);
    return {};
  }

  result<void> remove(const std::string& path) override {
    if (::unlink(path.c_str()) != 0) return os_error(errno, "remove", path);
    return {};
  }

  result<void> make_folder(const std::string& folder) override {
    std::error_code failure;
    std::filesystem::create_directories(folder, failure);
    if (failure) return os_error(failure.value(), "create directory", folder);
    return {};
  }

  result<void> sync_folder(const std::string& folder) override {
    descriptor fd{retry([&] { return ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); })};
    if (fd.get() < 0) return os_error(errno, "open", folder);
    if (retry([&] { return ::fsync(fd.get()); }) != 0) return change_error(errno, "fsync", folder);
    return {};
  }

  result<std::uint64_t> space(const std::string& folder) override {
    return blocks(folder, &statvfs::f_bavail);
  }

  result<std::uint64_t> capacity(const std::string& folder) override {
    return blocks(folder, &statvfs::f_blocks);
  }

  result<std::unique_ptr<file_lock>> lock(const std::string& path) override {
    auto fd = retry([&] { return ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640); });
    // The kernel makes a failing volume read-only, and `troupe recover` still has to read it.
    if (fd < 0 && errno == EROFS) fd = retry([&] { return ::open(path.c_str(), O_RDONLY | O_CLOEXEC); });
    if (fd < 0) return os_error(errno, "open", path);
    auto held = std::make_unique<real_lock>(fd);
    if (retry([&] { return ::flock(fd, LOCK_EX | LOCK_NB); }) != 0) {
      if (errno == EWOULDBLOCK) return error{errc::locked, path + ": another process holds the lock"};
      return os_error(errno, "lock", path);
    }
    return std::unique_ptr<file_lock>{std::move(held)};
  }

private:
  /// Bytes in the blocks that this member of statvfs counts.
  static result<std::uint64_t> blocks(const std::string& folder, fsblkcnt_t statvfs::*counted) {
    struct statvfs status {};
    if (::statvfs(folder.c_str(), &status) != 0) return os_error(errno, "statvfs", folder);
    return std::uint64_t{status.*counted} * status.f_frsize;
  }
};

} // namespace

file_system& real_file_system() {
  static real_files files;
  return files;
}

} // namespace troupe
