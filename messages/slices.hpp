#pragma once

// A batch of peer messages that travels in several frames, so that other frames can pass between them. The
// payload of such a frame is the byte 0xff, where others have their feature level, then the size of the
// encoded batch and the offset of the slice (32 bits each, little-endian), then the slice.

#include "base/feature_level.hpp"
#include "base/result.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace troupe {

/// The payload of a frame with `bytes` bytes of `whole` from `offset` on. `whole` is shorter than 4 GiB.
std::string encode_slice(std::string_view whole, std::size_t offset, std::size_t bytes);
bool is_slice(std::string_view payload);

/// Joins the slices of one connection and direction. One batch is in transit at a time; a slice at offset 0
/// begins the next, also if the sender has not finished the last.
class slice_joiner {
public:
  /// Returns the encoded batch with its last slice. A batch that lacks a slice is dropped, as a network may
  /// drop any message. errc::corrupt: no slice, or one of a batch larger than `bytes_max`.
  result<std::optional<std::string>> add(std::string_view payload, std::size_t bytes_max);

private:
  std::string joined_;
  std::size_t total_ = 0;
};

} // namespace troupe
