#pragma once

// Numbered values on a disk, which never change.

#include "base/value_pool.hpp"

#include <functional>
#include <span>
#include <string>

namespace troupe {

using numbered_value = std::pair<std::uint64_t, blob>;

/// Any thread may read, while one at a time writes or erases. Errors are those of base/file.hpp, and
/// errc::corrupt. A call that has failed may be repeated.
class value_store {
public:
  virtual ~value_store() = default;

  /// Calls `visit` with each number and its size, ascending. Reads no value.
  virtual result<void> list(const std::function<void(std::uint64_t, std::uint32_t)>& visit) = 0;
  virtual result<blob> read(std::uint64_t number) = 0;
  /// The values are durable when it returns.
  virtual result<void> write(std::span<const numbered_value> values) = 0;
  /// Frees the space at once, by rewriting the values that lie near them. The numbers ascend.
  virtual result<void> erase(std::span<const std::uint64_t> numbers) = 0;
  /// Reads about so many bytes from this number on. Returns the number to go on with; 0 after the last one.
  virtual result<std::uint64_t> verify(std::uint64_t from, std::size_t bytes) = 0;
  virtual std::uint64_t disk_bytes() = 0;
};

enum class store_access : std::uint8_t {
  read_write,
  read_only,
  temporary, ///< in a new subdirectory, which the first write creates and the destructor removes
};

inline constexpr int value_store_descriptors = 4'096;

/// The store in a directory that exists.
result<std::unique_ptr<value_store>> open_rocksdb(const std::string& directory, store_access access);

} // namespace troupe
