#pragma once

// What the pure directories know of values on disk. values/value_cache.hpp implements it.

#include "base/blob.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"

#include <memory>
#include <stdexcept>

namespace troupe {

/// Smaller values always stay in memory. The hash of the state depends on this number too.
inline constexpr std::size_t large_value_bytes = 256;

struct value_reference {
  std::uint64_t number = 0; ///< local to one data directory
  std::uint32_t size = 0;
  std::uint32_t checksum = 0;
};

/// An exception, so that no reader can turn it into the result of an entry.
struct unreadable_value : std::runtime_error {
  using runtime_error::runtime_error;
};

enum class value_use : std::uint8_t { repeated, once };

/// Thread-safe. It lives as long as any of its handles.
class value_pool {
public:
  virtual ~value_pool() = default;

  /// A handle for a large value; any other blob as it is. Never waits for the disk.
  virtual blob keep(blob value) = 0;
  /// Call between batches of keep(). Writes values if too many wait for that.
  virtual result<void> relieve() = 0;
  /// The handle of a value in the snapshot with which the node starts. errc::corrupt: it is missing.
  virtual result<blob> restore(const value_reference& value) = 0;
  /// Every failure is errc::io_error: unlike a damaged snapshot, a value cannot be written again.
  virtual result<blob> read(const value_reference& value, value_use use) = 0;
  /// The values of this snapshot are not erased while the result exists. Null: the pool does not have them.
  virtual std::shared_ptr<const void> hold(index_t snapshot) = 0;
  /// The last copy of a handle is gone.
  virtual void release(const value_handle& handle) noexcept = 0;
};

struct value_handle : blob::header {
  value_pool* pool;
  std::uint64_t number;
  std::uint32_t checksum;
  std::uint32_t generation; ///< of the last snapshot that names it; 0: none does

  value_reference reference() const { return {number, size, checksum}; }

  static blob make(value_pool& pool, const value_reference& value, std::uint32_t generation) {
    blob made;
    made.head_ =
        new value_handle{{blob::handle_bit | 1, value.size}, &pool, value.number, value.checksum, generation};
    return made;
  }
  /// Precondition: is_handle().
  static value_handle& of(const blob& handle) { return *static_cast<value_handle*>(handle.head_); }
};
static_assert(sizeof(value_handle) == 32);

} // namespace troupe
