#pragma once

// The frame around every record of the log (docs/internals/formats.md, "Frame"). Fixed little-endian layout,
// 28 bytes, then the body:
//
//   0   u32  CRC-32C of all bytes after this field, body included
//   4   u32  bytes of the body
//   8   u8   record type
//   9   u8   format version
//   10  u16  group: 0
//   12  u64  position: the byte position of the frame's first byte
//   20  u64  synced: a byte position; every byte before it was durable when this frame was written
//
// A byte position counts all bytes of the log since it was created, across segments. Each frame contains its
// own position, so bytes that an earlier use of the disk left behind are never mistaken for a record.

#include "base/file.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::storage {

/// Counts the bytes of the log since it was created, across segments. Positions are reused only after a torn
/// tail was cut off and zeroed.
using byte_position = std::uint64_t;

enum class record_type : std::uint8_t {
  /// segment_head (storage/log/segment.hpp); the first record of each segment, and nowhere else.
  segment_head = 1,
  entries = 2,     ///< vector<entry>
  hard_state = 3,  ///< hard_state
  truncate = 4,    ///< index_t: removes the entries from this index on
  snapshot = 5,    ///< snapshot_pointer
  segment_end = 6, ///< empty; the log continues with the first byte of the next segment
};

constexpr std::size_t frame_head_bytes = 28;
constexpr std::uint8_t frame_version = 1;

/// A frame whose checksum, position and synced field are valid. `body` points into the parsed bytes.
struct frame {
  record_type type = record_type::segment_end;
  byte_position position = 0;
  byte_position synced = 0;
  std::string_view body;

  std::size_t bytes() const { return frame_head_bytes + body.size(); }
  byte_position end() const { return position + bytes(); }
};

enum class frame_status {
  good,
  incomplete,  ///< the bytes end before the frame does; see frame_check::bytes_needed
  zero,        ///< the head is all zeros: nothing was written here
  bad,         ///< no frame with this position
  unsupported, ///< checksum and position are valid, but this build does not know the version, type or group
};

struct frame_check {
  frame_status status = frame_status::bad;
  frame found;                  ///< if good or unsupported
  std::size_t bytes_needed = 0; ///< if incomplete
};

/// Whether nothing was written to these bytes of a new segment.
bool all_zero(std::string_view bytes);

/// Parses the frame that begins at `bytes` and has this position. Bodies above `body_bytes_max` are bad.
frame_check check_frame(std::string_view bytes, byte_position position, std::size_t body_bytes_max);

/// Cheap test whether bytes can be a frame with this position, for searching. Precondition: at least
/// frame_head_bytes.
bool may_be_frame(const char* head, byte_position position);

/// The position field of a frame's head, unchecked. Precondition: at least frame_head_bytes.
byte_position claimed_position(const char* head);

/// Writes a frame to the end of `out` in two steps, so that the body is encoded in place. begin_frame returns
/// the start of the frame; the caller appends the body to `out`; finish_frame writes the head.
std::size_t begin_frame(std::string& out);
void finish_frame(std::string& out, std::size_t start, record_type type, byte_position position,
                  byte_position synced);

} // namespace troupe::storage
