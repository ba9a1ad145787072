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
};

} // namespace troupe::net
