#pragma once

// Parses the response of an embedding service.

#include "base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::net {

/// Reads `{"data": [{"index": 0, "embedding": [...]}...]}` and writes the vectors to `to`, in the order of
/// their indexes: `count` times `dimension` floats. errc::unavailable for anything else, such as another
/// number of vectors, another dimension, numbers that are not finite, or a vector of zeros; the contents of
/// `to` are then undefined.
result<void> read_embedding_answer(std::string_view body, std::size_t count, std::uint32_t dimension,
                                   float* to);

/// What a response without vectors says.
struct endpoint_complaint {
  std::string message;      ///< the whole body unless it is JSON of a known form
  long status = 0;          ///< 400 to 599 if the body has one, as gateways do that have already sent a 200
  double delay_seconds = 0; ///< Google's retryDelay; finite and not negative
  bool has_data = false;    ///< it is a list of embeddings, and no complaint
};
endpoint_complaint read_complaint(std::string_view body);

} // namespace troupe::net
