#pragma once

// Reads tensors in the safetensors format: the size of a header in 8 bytes, the header as JSON, the numbers.

#include "base/result.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// One tensor of a file. It points into the bytes of the file, which must outlive it.
struct stored_tensor {
  std::string type; ///< such as "F16"
  std::vector<std::uint64_t> shape;
  std::string_view bytes; ///< if has_floats(), their size is checked against the shape

  /// Returns whether the type is F32, F16 or BF16.
  bool has_floats() const;
  /// Fills `out` with the numbers from position `first` on, converted to float. Returns false if one is
  /// infinite or not a number. Precondition: has_floats(), and the tensor has these positions.
  bool read(std::size_t first, std::span<float> out) const;
};

using stored_tensors = std::map<std::string, stored_tensor, std::less<>>;

/// Returns the tensors of a file by name, without copying their numbers. Returns errc::corrupt, with the
/// reason, if the file is malformed or the sizes of its tensors do not add up to its own, and errc::too_large
/// for an oversized header.
result<stored_tensors> parse_safetensors(std::string_view bytes);

} // namespace troupe::search
