#pragma once

// The values of a state, between memory and a value_store. A new value stays in memory until it is durable
// there, so a failed write loses nothing.

#include "command/node_report.hpp"
#include "values/recent_values.hpp"
#include "values/value_garbage.hpp"

#include <absl/container/btree_map.h>

#include <mutex>

namespace troupe {

/// The error of a value that the store has lost begins with this text.
inline constexpr std::string_view unreadable_value_text = "a value on disk cannot be read: ";

struct value_cache_options {
  std::uint64_t cache_bytes = 16 << 20;
  /// tend() writes when so many bytes wait.
  std::uint64_t batch_bytes = std::min(cache_bytes / 2, value_extent_bytes);
  /// Beyond this relieve() writes too, which slows its caller to the pace of the disk.
  std::uint64_t unwritten_bytes_max = std::max<std::uint64_t>(2 * batch_bytes, 4 << 20);
  std::size_t least_bytes = large_value_bytes; ///< of a value that gets a handle; at least 1
};

/// Create it with make_shared. Only the functions that return a `result` wait for the disk.
class value_cache : public value_pool, public std::enable_shared_from_this<value_cache> {
public:
  value_cache(std::unique_ptr<value_store> store, const value_cache_options& options);

  /// First, unless the store is new. `snapshot`: the sparse one whose values restore() is asked for, if any.
  result<void> begin_restore(std::optional<index_t> snapshot);
  /// All values that were not restored are garbage.
  void end_restore();
  /// Call it when the start is known to succeed. A full disk is no error here, since later writes try again.
  result<void> allow_writes();

  blob keep(blob value) override;
  result<void> relieve() override;
  result<blob> restore(const value_reference& value) override;
  result<blob> read(const value_reference& value, value_use use) override;
  std::shared_ptr<const void> hold(index_t snapshot) override;
  void release(const value_handle& handle) noexcept override;

  /// Replaces a handle by its bytes if they are in memory. Returns whether `value` has a view() now.
  bool load_if_cached(blob& value);

  // A sparse snapshot is begun, names its values, and is published after a flush.
  void begin_snapshot(index_t index);
  void name_in_snapshot(std::span<const blob> handles);
  result<void> flush();
  void forget_snapshots_before(index_t index);
  /// Whether the newest snapshot, of this size, keeps so much garbage that another one pays.
  bool is_snapshot_due(std::uint64_t snapshot_bytes) const;

  /// Whether tend() has something to do. Garbage usually waits until it is worth a rewrite.
  bool has_work(bool disk_full);
  /// Erases one extent, and writes one batch, if they are due. Damage that prevents the erasure is left to
  /// verify() to report, because no write depends on it.
  result<void> tend(bool disk_full);
  /// Checks the next bytes of the store, in an endless round.
  result<void> verify(std::size_t bytes);
  /// While memory is short. The option stays the upper limit.
  void limit_cache(std::uint64_t bytes);
  value_usage usage() const;

private:
  struct stored_value {
    std::uint64_t number;
    std::uint32_t size;
    bool has_file;
    blob handle; ///< a touch shares one value between versions
  };

  // With `mutex_`.
  blob new_handle(const value_reference& value, std::uint32_t generation);
  blob in_memory(std::uint64_t number);
  bool forget_unwritten(std::uint64_t number);
  void evict();
  bool is_erasure_due(bool disk_full);
  // With `writing_`.
  result<void> resume_writing();
  result<bool> write_extent(std::uint64_t bytes_left, std::uint64_t below);
  result<void> erase_extent(bool disk_full);

  const std::unique_ptr<value_store> store_;
  const value_cache_options options_;
  std::mutex writing_; ///< taken first
  std::uint64_t next_verified_ = 0;
  result<void> unreported_damage_;

  mutable std::mutex mutex_;          ///< for all below; never held while the store works
  std::shared_ptr<value_cache> self_; ///< while there are handles
  std::vector<stored_value> restorable_;
  absl::btree_map<std::uint64_t, blob> unwritten_;
  std::uint64_t unwritten_bytes_ = 0;
  recent_values recent_;
  value_garbage garbage_;
  std::uint64_t next_number_ = 0;
  std::uint64_t offered_below_ = 0; ///< the store may have the numbers below
  result<void> last_write_;
  value_usage usage_;
};

} // namespace troupe
