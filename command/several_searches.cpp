#include "command/several_searches.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

search_request join_searches(std::vector<search_request> searches) {
  auto first = std::move(searches.front());
  for (auto other = searches.begin() + 1; other != searches.end(); ++other) {
    if (other->freshness == consistency::linearizable) first.freshness = consistency::linearizable;
    first.min_revision = std::max(first.min_revision, other->min_revision);
    first.wait_vectors = first.wait_vectors || other->wait_vectors;
    first.further.push_back(std::move(*other));
  }
  return first;
}

std::size_t list_bytes(const search_request& r) {
  auto size = r.filter.size() + r.vector.size() * sizeof(float);
  if (r.keys)
    for (const auto& key : *r.keys)
      size += sizeof(std::string) + key.size();
  for (const auto& other : r.further)
    size += list_bytes(other);
  return size;
}

bool may_fall_back(const search_request& r) {
  return r.text_fallback || std::ranges::any_of(r.further, may_fall_back);
}

std::vector<search_result> split_results(search_result joined) {
  auto results = std::exchange(joined.further, {});
  results.insert(results.begin(), std::move(joined));
  return results;
}

search_result failure_of_search(std::size_t number, search_result failed) {
  if (failed.code == search_outcome::bad_request)
    failed.part = "searches[" + std::to_string(number) + "]." + failed.part;
  return failed;
}

} // namespace troupe
