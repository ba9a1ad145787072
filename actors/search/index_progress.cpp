#include "actors/search/index_progress.hpp"

#include <algorithm>

namespace troupe {

revision_t index_progress::vectors_for(const search_request& request, const collection_table& collections,
                                       const key_ranges& readable) const {
  if (by_model.empty() || !collections.has_models()) return vectors;
  auto least = other_vectors;
  const auto count = [&](const collection* one) {
    if (one && (!one->settings.embeds() || readable.with_prefix(one->settings.prefix).empty())) return;
    const auto* own = one && one->settings.model ? &*one->settings.model : nullptr;
    const auto found = by_model.find(own ? own->alias : "");
    if (found != by_model.end() && !(own && own->clients_make_vectors()))
      least = std::min(least, found->second);
  };
  const auto* in =
      request.collection.empty() ? collections.of_key(request.prefix) : collections.named(request.collection);
  if (in || request.like) {
    count(in ? in : collections.of_key(*request.like));
  } else if (request.keys) {
    for (const auto& key : *request.keys)
      count(collections.of_key(key));
  } else {
    const auto is_in_collection = [&](const key_ranges::range& keys) {
      const auto* one = collections.of_key(keys.start);
      return one && keys.has_prefix(one->settings.prefix);
    };
    if (!std::ranges::all_of(readable.ranges(), is_in_collection)) count(nullptr);
    std::ranges::for_each(collections.overlapping(readable.with_prefix(request.prefix)), count);
  }
  for (const auto& other : request.further)
    least = std::min(least, vectors_for(other, collections, readable));
  return std::max(least, vectors);
}

} // namespace troupe
