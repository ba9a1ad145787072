#pragma once

// The unsynced changes of one file, kept in memory in front of the real file.

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <random>
#include <sys/types.h>

namespace drop_unsynced {

/// One regular file, identified by its inode. Thread-safe. Functions with the name of a system call return
/// what it returns: -1 and errno on an error.
class overlay {
public:
  /// Takes ownership of fd, which must be open for reading and writing. `early_percent` of the written pages
  /// also reach the real file at once, as the kernel may write back any page at any time.
  overlay(int fd, std::uint64_t size, unsigned early_percent);
  ~overlay();
  overlay(const overlay&) = delete;
  overlay& operator=(const overlay&) = delete;

  ssize_t read(void* data, std::size_t size, std::uint64_t at);
  ssize_t write(const void* data, std::size_t size, std::uint64_t at);
  /// Writes at the end of the file and sets *end to its new length.
  ssize_t append(const void* data, std::size_t size, std::uint64_t* end);
  int truncate(std::uint64_t size);
  /// Extends the file to at least `size` with zeros. Allocates the space on the real disk, so that a full
  /// disk is detected.
  int allocate(std::uint64_t size);
  /// Writes all changes so far to the real file and syncs it.
  int sync(bool data_only);

  std::uint64_t size();
  /// True if the real file has no unsynced changes.
  bool clean();

private:
  static constexpr std::uint64_t page_bytes = 4096;
  using page = std::array<char, page_bytes>;

  ssize_t write_locked(const char* data, std::size_t size, std::uint64_t at);
  page* dirty_page(std::uint64_t number);
  bool read_real(char* data, std::size_t size, std::uint64_t at);
  void write_back_early(std::uint64_t number, const page& p);
  int flush_locked();

  std::mutex mutex_;
  const int fd_;
  const unsigned early_percent_;
  std::minstd_rand random_;
  std::map<std::uint64_t, std::unique_ptr<page>> dirty_; ///< by page number
  std::uint64_t size_;                                   ///< as the program sees it
  std::uint64_t real_size_;                              ///< of the real file
  /// The real file has bytes after this offset that an unsynced truncation has removed; they read as zeros.
  std::uint64_t real_valid_;
};

} // namespace drop_unsynced
