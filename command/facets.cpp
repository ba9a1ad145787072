#include "command/facets.hpp"

#include "base/json_number.hpp"
#include "command/limits.hpp"

#include <tuple>

namespace troupe {

std::uint32_t facet_request::entries_max() const {
  constexpr std::uint32_t usual_values = 10;
  return limit.value_or(by.empty() ? usual_values : limits::facet_buckets_max);
}

bool operator==(const facet_request& a, const facet_request& b) {
  const auto others = [](const facet_request& one) {
    return std::tie(one.field, one.query, one.by, one.zone, one.stats, one.sort);
  };
  return a.entries_max() == b.entries_max() && others(a) == others(b);
}

std::string facet_range::min_text() const {
  return exact_min.empty() ? to_text(json_number{min}) : exact_min;
}

std::string facet_range::max_text() const {
  return exact_max.empty() ? to_text(json_number{max}) : exact_max;
}

} // namespace troupe
