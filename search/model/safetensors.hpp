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

/// Points into the bytes of the file.
struct stored_tensor {
  std::string type; ///< such as "F16"
  std::vector<std::uint64_t> shape;
  std::string_view bytes; ///< if has_floats(), exactly those of the shape

  /// Whether the type is F32, F16 or BF16.
  bool has_floats() const;
  /// Converts the numbers from position `first` on. False if one is infinite or not a number. Precondition:
  /// has_floats(), and the tensor has these positions.
  bool read(std::size_t first, std::span<float> out) const;
};

using stored_tensors = std::map<std::string, stored_tensor, std::less<>>;

/// errc::corrupt or errc::too_large, with the reason, unless the tensors fill the bytes.
result<stored_tensors> parse_safetensors(std::string_view bytes);

} // namespace troupe::search
