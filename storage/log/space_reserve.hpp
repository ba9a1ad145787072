#pragma once

// What the log does when its disk is full.
//
// While there is enough space, the log holds a reserve: a file that only occupies disk space. When a segment
// cannot be allocated, the owner of the log releases the reserve, and the log is in low-space mode until the
// reserve can be acquired again. In this mode segments are small, and segments for entries may use half of
// the reserve. The other half is for hard states and for a snapshot, after which old segments can be removed.

#include "base/file.hpp"
#include "storage/log/wal_map.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace troupe::storage {

/// Belongs to one wal and its thread. Does nothing on the path of an append: it is asked only when a segment
/// file is allocated.
class space_reserve {
public:
  struct options {
    std::string folder;              ///< of the segment files
    std::uint64_t segment_bytes = 0; ///< regular size of a segment file
    std::string path;                ///< of the reserve file
    std::uint64_t bytes = 0;         ///< size of the reserve file; 0: there is no reserve
  };

  /// `map` lists the segments, of which an earlier run may have allocated some in low-space mode. `fs` must
  /// outlive the object.
  space_reserve(file_system& fs, options o, std::shared_ptr<const wal_map> map);

  // For the owner of the log.

  /// Allocates the reserve if the disk has space for it and for a segment. True if it is held now, or if the
  /// options ask for none. Ends low-space mode on success and begins it otherwise.
  result<bool> acquire();
  /// Returns the space of the reserve to the disk and begins low-space mode. False if it was not held.
  result<bool> release();
  bool is_held() const { return held_ || options_.bytes == 0; }
  std::uint64_t bytes() const { return options_.bytes; }
  std::uint64_t regular_segment_bytes() const { return options_.segment_bytes; }
  /// Free bytes on the disk; 0 if the file system cannot be asked.
  std::uint64_t free_space() const;
  /// Size of the disk in bytes; 0 if the file system cannot be asked or does not report it.
  std::uint64_t capacity() const;

  // For the log itself.

  /// For opening the log, when its first segment cannot be allocated: uses the reserve that an earlier run
  /// has left. False if the options ask for no reserve.
  result<bool> release_at_start();
  /// Size of the next segment file, unless an entry needs a larger one.
  std::uint64_t segment_bytes() const { return low_space_ ? small_segment_bytes_ : options_.segment_bytes; }
  /// disk_full if no segment file of this size may be allocated for entries now.
  result<void> check_entry_budget(std::uint64_t bytes) const;
  /// A segment file of this size was allocated, for entries or for other records.
  void note_allocated(std::uint64_t bytes);

private:
  void begin_low_space(std::uint64_t entry_budget);
  std::uint64_t remaining_budget() const;
  result<void> allocate_file(bool exists);
  result<void> remove_file();

  file_system& fs_;
  options options_;
  std::shared_ptr<const wal_map> map_;
  std::uint64_t small_segment_bytes_; ///< size of a segment file in low-space mode
  bool held_ = false;
  bool low_space_ = false;
  std::uint64_t entry_budget_ = 0; ///< bytes that new segments for entries may still use in low-space mode
};

} // namespace troupe::storage
