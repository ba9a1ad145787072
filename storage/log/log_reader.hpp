#pragma once

// Reads old entries for followers that lag behind, while the writer runs on another thread.

#include "base/entry.hpp"
#include "base/file.hpp"
#include "storage/log/segment_scan.hpp"
#include "storage/log/wal_map.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::storage {

struct damaged_segment {
  std::uint64_t sequence = 0;
  std::string why; ///< with file and offset
};

/// Each reader belongs to one thread; any number of readers may run while the wal is written. Sees synced
/// entries only. Keeps one segment file open, so a removed segment may use disk space until the reader opens
/// another.
class log_reader {
public:
  /// `fs` must outlive the reader. `record_bytes_max` as in wal_options.
  log_reader(file_system& fs, std::shared_ptr<const wal_map> map, std::size_t record_bytes_max);

  /// Reads entries lo..hi, or as many from lo on as fit in bytes_max (entry::cost()), at least one. hi may be
  /// above the end of the log. errc::compacted if lo was removed; errc::not_yet if lo is above the end,
  /// because it was not written yet or was truncated; errc::invalid_argument if hi < lo; errc::corrupt, with
  /// file and offset, if the disk returns other bytes than were written.
  result<std::vector<entry>> read(index_t lo, index_t hi, std::size_t bytes_max);

  /// Checks the synced records after those of the last call, about `bytes` of them and at most to the end of
  /// their segment. After the end of the log it begins again, and after damage with the next segment.
  result<std::optional<damaged_segment>> verify_next(std::size_t bytes);

private:
  result<void> verify(const segment_span& span, std::size_t bytes);
  result<bool> read_place(const map_place& place, index_t next, index_t hi, std::size_t bytes_max,
                          std::size_t& bytes, std::vector<entry>& out);
  result<segment_source*> source(const segment_info& segment);

  file_system& fs_;
  std::shared_ptr<const wal_map> map_;
  std::size_t record_bytes_max_;
  std::uint64_t open_sequence_ = 0;
  std::optional<segment_source> open_;
  byte_position verified_ = 0; ///< where verify_next() goes on
};

} // namespace troupe::storage
