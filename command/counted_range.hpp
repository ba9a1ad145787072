#pragma once

// Recognises reads that count. They need feature level 10, and may take several steps.

#include "command/query.hpp"

namespace troupe {

/// The range of a query that asks for a count; null for any other.
inline const range_query* counted_range(const query& q) {
  const auto* range = std::get_if<range_query>(&q);
  return range && range->count != count_mode::none ? range : nullptr;
}

} // namespace troupe
