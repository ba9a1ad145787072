#pragma once

// How much memory an answer will take on its way to a client, before it is rendered or encoded.

#include "command/request.hpp"

#include <cstddef>

namespace troupe {

struct answer_size {
  std::size_t content = 0;  ///< bytes that every protocol sends: keys, values, results of operations
  std::size_t overhead = 0; ///< a guess at the rest: revisions, lengths, names, highlights

  std::size_t total() const { return content + overhead; }
};

answer_size estimate_size(const decltype(answer::body)& body);

} // namespace troupe
