#pragma once

// The names of segment files, their first record, and the record bodies that are not defined in
// base/entry.hpp.

#include "base/entry.hpp"
#include "base/entry_archive.hpp"
#include "storage/log/frame.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::storage {

/// Smallest size of a segment file.
constexpr std::uint64_t segment_bytes_min = 16u << 10;

/// A segment file. It holds `bytes` of the log from position `base` on.
struct segment_info {
  std::uint64_t sequence = 0; ///< 1, 2, 3...: consecutive within a log
  index_t first;              ///< the index of the next entry when the segment was created
  byte_position base = 0;
  std::uint64_t bytes = 0; ///< size of the file; the records may end earlier
  std::string path;
};

/// "SEQUENCE-FIRST.wal", both with 20 decimal digits, so that names sort as the log does.
std::string segment_name(std::uint64_t sequence, index_t first);
/// Parses a name made by segment_name; sets only sequence and first. Nothing for any other name.
std::optional<segment_info> parse_segment_name(std::string_view name);
/// The directory that contains this file or directory.
std::string folder_above(const std::string& path);
/// Suffix of the temporary names of files that are not part of the log yet; open() removes them.
constexpr std::string_view unfinished_segment_suffix = ".tmp";

/// First record of every segment. It repeats the state that all earlier segments add up to, except the
/// entries.
struct segment_head {
  std::uint64_t sequence = 0;
  std::uint64_t segment_bytes = 0; ///< size of the file; a shorter file was truncated by another program
  byte_position previous_end = 0;  ///< end of the previous segment, and this segment's base
  index_t last;                    ///< last entry of the log before this segment
  term_t last_term;
  index_t first_kept;
  hard_state hard;
  snapshot_meta snapshot;
  membership members; ///< as of `last`
  index_t members_index;

  friend bool operator==(const segment_head&, const segment_head&) = default;
};

/// Body of record_type::snapshot.
struct snapshot_pointer {
  snapshot_meta meta;
  index_t first_kept;
  bool reset = false; ///< the log is empty after meta.index: all its entries were replaced by the snapshot

  friend bool operator==(const snapshot_pointer&, const snapshot_pointer&) = default;
};

template <class Archive>
void serialize(Archive& ar, segment_head& v, unsigned) {
  ar& v.sequence;
  ar& v.segment_bytes;
  ar& v.previous_end;
  ar& v.last;
  ar& v.last_term;
  ar& v.first_kept;
  ar& v.hard;
  ar& v.snapshot;
  ar& v.members;
  ar& v.members_index;
}
template <class Archive>
void serialize(Archive& ar, snapshot_pointer& v, unsigned) {
  ar& v.meta;
  ar& v.first_kept;
  ar& v.reset;
}

} // namespace troupe::storage
