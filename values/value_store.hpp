#pragma once

// Numbered values on a disk, which never change. tests/node/value_store_test.cpp states the contract.

#include "base/value_pool.hpp"

#include <functional>
#include <span>
#include <string>

namespace troupe {

using numbered_value = std::pair<std::uint64_t, blob>;

struct listed_value {
  std::uint64_t number = 0;
  std::uint32_t size = 0;
  bool has_file = true; ///< It is false if the file of the value is missing, or has the wrong size.
};

/// Any thread may call read(). The other functions are called by one thread at a time. Each does its work on
/// the caller's thread, and waits for nothing but the disk. Errors are those of base/file.hpp, and
/// errc::corrupt. A call that has failed may be repeated.
class value_store {
public:
  virtual ~value_store() = default;

  /// Calls `visit` with each value, by ascending numbers. It does not read their bytes.
  virtual result<void> list(const std::function<void(const listed_value&)>& visit) = 0;
  virtual result<blob> read(std::uint64_t number) = 0;
  /// Prepares the directory for changes, which may remove files that the store does not know. Until then no
  /// file is changed, so a caller can first check that the listed values are those that it needs. write() and
  /// erase() call this themselves.
  virtual result<void> allow_writes() = 0;
  /// The numbers ascend. The values are durable when it returns.
  virtual result<void> write(std::span<const numbered_value> values) = 0;
  /// Frees the space at once. The numbers ascend. Values that lie near them are rewritten, which needs free
  /// space, and fails with errc::corrupt if one of those is damaged. A failed call may have erased some.
  virtual result<void> erase(std::span<const std::uint64_t> numbers) = 0;
  /// Reads about so many bytes of values from this number on, and whatever a start needs to find them.
  /// Returns the number to go on with, or 0 after the last one.
  virtual result<std::uint64_t> verify(std::uint64_t from, std::size_t bytes) = 0;
  virtual std::uint64_t disk_bytes() = 0;
};

enum class store_access : std::uint8_t {
  read_write,
  read_only,
  replace,   ///< The store begins empty, and allow_writes() removes its former files.
  temporary, ///< It is in a new subdirectory, which the first write creates and the destructor removes.
};

inline constexpr int value_store_descriptors = 4'096;

/// Opens the store in a directory that exists.
result<std::unique_ptr<value_store>> open_rocksdb(const std::string& directory, store_access access);

} // namespace troupe
