#pragma once

// The settings on which the JSON forms of requests and answers depend.

#include <cstddef>
#include <cstdint>

namespace troupe::net {

struct json_options {
  std::size_t json_depth_max = 128; ///< nested arrays and objects, in a value and in a body around its values
  /// Bytes of keys and values in the answer to one transaction. A larger answer has no results and says
  /// "truncated".
  std::size_t txn_answer_bytes_max = std::size_t{32} * 1024 * 1024;
  /// Dimension of the vectors that clients send with their values. 0: the cluster accepts none.
  /// any_dimension: it is not checked here.
  std::uint32_t vector_dimension = 0;
  static constexpr std::uint32_t any_dimension = UINT32_MAX;
  /// Vectors are compared by direction, so a vector of numbers that are all close to 0 is refused.
  bool vectors_by_direction = false;
};

} // namespace troupe::net
