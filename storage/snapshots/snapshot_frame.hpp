#pragma once

// The frames of a snapshot file (docs/internals/formats.md, "Snapshot files"): one head, any number of
// chunks, one foot.
//
//   0   u32  CRC-32C of all bytes after this field, body included
//   4   u32  bytes of the body
//   8   u8   type
//   9   u8   format version
//   10  u16  group: 0
//   12  u32  number of the frame in the file, from 0

#include "base/archive.hpp"
#include "base/file.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::storage {

enum class snapshot_frame : std::uint8_t {
  head = 16, ///< snapshot_meta
  chunk = 17,
  foot = 18,        ///< snapshot_foot
  sparse_head = 19, ///< in place of `head`, if each chunk is a sparse_chunk
};

inline constexpr std::size_t snapshot_frame_head_bytes = 16;
inline constexpr std::uint8_t snapshot_frame_version = 1;

struct snapshot_foot {
  std::uint64_t chunks = 0;
  std::uint64_t bytes = 0;    ///< of the file before the foot's frame
  std::uint32_t checksum = 0; ///< CRC-32C of these bytes
};
template <class Archive>
void serialize(Archive& ar, snapshot_foot& v, unsigned) {
  ar& v.chunks;
  ar& v.bytes;
  ar& v.checksum;
}

/// The whole frame: head and body.
std::string make_snapshot_frame(snapshot_frame type, std::uint32_t number, std::string_view body);

struct read_frame {
  snapshot_frame type = snapshot_frame::head;
  std::string bytes; ///< the whole frame

  std::string_view body() const { return std::string_view{bytes}.substr(snapshot_frame_head_bytes); }
};

/// Reads the frame at `offset` of a file of `size` bytes. errc::foreign for a frame of a later version;
/// errc::corrupt, with `path` and offset, unless it is a complete, undamaged frame with this number.
/// Allocates at most the remaining size of the file.
result<read_frame> read_snapshot_frame(file& f, const std::string& path, std::uint64_t offset,
                                       std::uint64_t size, std::uint32_t number);

struct verified_frame {
  snapshot_frame type = snapshot_frame::head;
  std::uint64_t end = 0; ///< the offset of the next frame
};

/// The checks and errors of read_snapshot_frame(), with at most 64 KiB of the frame in memory.
result<verified_frame> verify_snapshot_frame(file& f, const std::string& path, std::uint64_t offset,
                                             std::uint64_t size, std::uint32_t number);

} // namespace troupe::storage
