#pragma once

// A chunk of a snapshot with an empty blob in the place of each value on disk. Filling these holes gives the
// usual chunk, so transfers and backups have one format, wherever a node keeps its values.

#include "base/value_pool.hpp"

#include <string>
#include <vector>

namespace troupe::storage {

struct chunk_hole {
  std::uint32_t offset = 0; ///< just after the empty blob
  value_reference value;
};

struct sparse_chunk {
  std::string bytes;
  std::vector<chunk_hole> holes = {}; ///< ascending
  std::vector<blob> handles = {};     ///< keep the values of a read view's holes; never in a file

  /// The body of a frame. errc::corrupt.
  static result<sparse_chunk> decode(std::string_view body, const std::string& path);
  std::string encode() const;

  std::uint64_t filled_size() const;
  /// `values` may be null if there are no holes.
  result<std::string> fill(value_pool* values) &&;
};

} // namespace troupe::storage
