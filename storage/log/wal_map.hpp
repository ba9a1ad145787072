#pragma once

// Which segment holds which entry, for all synced entries. The writer publishes this map to the readers on
// other threads.
//
// The pure folders have no threads; this class is the stated exception. One mutex protects a small index and
// is held for a binary search or a few insertions, never while a file is read or written. The map refers only
// to immutable data: bytes below the synced position of a segment are not written again while the log is
// open.

#include "base/ids.hpp"
#include "base/result.hpp"
#include "storage/log/segment.hpp"

#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace troupe::storage {

/// One change of the log that the last sync made durable.
struct map_change {
  enum class kind {
    segment,  ///< `segment` is appended to the list
    entries,  ///< a run of entry records begins with entry `index` at `position`
    truncate, ///< the entries from `index` on were removed
  } what = kind::entries;
  index_t index;
  byte_position position = 0;
  segment_info segment;
};

/// Decides which entry records get a mark in the map. The writer and the recovery have one each.
class mark_maker {
public:
  /// Bytes of entry records after which a new mark is made.
  static constexpr std::uint64_t mark_bytes = 16u << 10;

  /// Notes an entry record at `position` whose first entry is `first`.
  void note(index_t first, byte_position position, std::vector<map_change>& out);
  /// The next entry record begins a new run: the segment changed, a suffix was removed, or the map is empty.
  void end_run() { in_run_ = false; }

private:
  bool in_run_ = false;
  byte_position start_ = 0;
};

/// Where to read entries: the records from `from` to `end` of `segment` hold the requested entry and all
/// following ones up to `last`, in order and without gaps, between records of other types. Entries after
/// `last` in these records are not valid.
struct map_place {
  segment_info segment;
  byte_position from = 0;
  byte_position end = 0; ///< the end of the synced records
  index_t last;
  /// Entries of places with different values may belong to different histories.
  std::uint64_t truncations = 0;
};

/// Synced records of one segment.
struct segment_span {
  segment_info segment;
  byte_position from = 0;
  byte_position end = 0;
};

/// Thread-safe. Bounded: one mark per mark_maker::mark_bytes of log and one element per segment.
class wal_map {
public:
  /// For the writer: applies the changes of a sync, in order. The newest segment is durable up to `synced`;
  /// the log holds first..last.
  void apply(std::span<const map_change> changes, index_t first, index_t last, byte_position synced);
  /// For the writer: removes the oldest segments that hold no kept entry from the map, and returns them,
  /// oldest first. Never removes the newest segment.
  std::vector<segment_info> remove_old_segments();

  /// errc::compacted below first(), errc::not_yet above last().
  result<map_place> find(index_t index) const;
  /// The records from `position` to the end of their segment. If the log has none there, those of its oldest
  /// segment; nothing if there is no segment.
  std::optional<segment_span> span_from(byte_position position) const;
  index_t first() const;
  index_t last() const;
  /// Sum of the sizes of the segment files.
  std::uint64_t bytes() const;
  /// Sum of the sizes of the segment files that are smaller than `bytes`.
  std::uint64_t bytes_of_smaller(std::uint64_t bytes) const;
  std::size_t segment_count() const;

private:
  struct mark {
    index_t first;
    byte_position position;
  };
  const segment_info& segment_of(byte_position position) const;

  mutable std::mutex mutex_;          ///< guards everything below
  std::deque<segment_info> segments_; ///< by base
  std::deque<mark> marks_;            ///< by first and by position
  index_t first_{1};
  index_t last_;
  byte_position synced_ = 0;
  std::uint64_t truncations_ = 0;
};

} // namespace troupe::storage
