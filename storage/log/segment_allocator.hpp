#pragma once

// Prepares the files of future segments, so that the log can continue in the next segment without a delay.

#include "base/file.hpp"
#include "storage/log/space_reserve.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

namespace troupe::storage {

/// A file of zeros that will become a segment. It is not part of the log yet and has a temporary name.
struct preallocated_segment {
  std::unique_ptr<file> content;
  std::string path;
  std::uint64_t bytes = 0;  ///< size of the file when it is complete
  std::uint64_t zeroed = 0; ///< bytes that need no more zeros

  bool is_complete() const { return zeroed == bytes; }
};

/// Not thread-safe.
///
/// The files are filled with zeros and not only allocated, because an fdatasync after a write to blocks that
/// were never written must also journal their new state. Measured on ext4 (virtual disk, similar to NVMe):
/// 100 us instead of 180 us for 8 KiB records, 80 us instead of 100 us for 200-byte records, and a quarter of
/// the worst latencies. But the zeros double the bytes that are written, which costs more than that when each
/// sync writes much. Then the file is only allocated, and reads as zeros all the same.
class segment_allocator {
public:
  /// `fs` and `reserve` must outlive the allocator.
  segment_allocator(file_system& fs, std::string folder, space_reserve& reserve);

  /// From this mean size of the recent syncs on, no zeros are written.
  static constexpr std::uint64_t large_sync_bytes = 32u << 10;

  /// The log has synced so many bytes at once.
  void note_sync(std::uint64_t bytes);

  /// Size of the next segment file, unless an entry needs a larger one.
  std::uint64_t segment_bytes() const { return reserve_.segment_bytes(); }
  bool is_empty() const { return files_.empty(); }
  /// Whether a complete file is available.
  bool is_ready() const { return !files_.empty() && files_.front().is_complete(); }
  /// One bounded step towards the next file: allocates it, or writes about 1 MiB of zeros. disk_full: no
  /// space; no file is left behind, and the call may be repeated.
  result<void> step();

  /// For segments of entries, before remove(): disk_full if there is no such file and none may be allocated.
  result<void> check_entry_budget(std::uint64_t bytes) const;
  /// Removes a complete file of at least `bytes` from the allocator, and finishes or creates it first if
  /// necessary. disk_full as for step().
  result<preallocated_segment> remove(std::uint64_t bytes);
  /// Returns a removed file to which nothing was written.
  void put_back(preallocated_segment s) { files_.push_front(std::move(s)); }

  /// Disk space of the files.
  std::uint64_t bytes() const;

private:
  result<void> allocate(std::uint64_t bytes);
  result<void> write_zeros();
  result<void> discard_front(error reason);

  file_system& fs_;
  std::string folder_;
  space_reserve& reserve_;
  /// The first one is finished and used first. There is more than one only after put_back(), or when an entry
  /// needed a larger file.
  std::deque<preallocated_segment> files_;
  std::uint64_t syncs_ = 0; ///< since the last file was allocated, like the next
  std::uint64_t synced_bytes_ = 0;
  std::uint64_t created_ = 0; ///< number of files so far, for their names
};

} // namespace troupe::storage
