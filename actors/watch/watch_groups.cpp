#include "actors/watch/watch_groups.hpp"

#include "command/query.hpp"

#include <algorithm>

namespace troupe {

/// Null: the range is neither one key nor a prefix.
watch_ranges::group_map* watch_ranges::map_of(const watch_selection& what) {
  const bool is_key =
      what.end.size() == what.start.size() + 1 && what.end.back() == '\0' && what.end.starts_with(what.start);
  if (is_key) return &keys_;
  return what.end == prefix_end(what.start) ? &prefixes_ : nullptr;
}

void watch_ranges::insert(const watch_selection& what, watch_group* group) {
  auto* map = map_of(what);
  if (!map) return others_.push_back({what.start, what.end, group});
  (*map)[what.start].push_back(group);
  if (map == &prefixes_) ++prefix_lengths_[what.start.size()];
}

void watch_ranges::erase(const watch_selection& what, const watch_group* group) {
  auto* map = map_of(what);
  if (!map) {
    std::erase_if(others_, [group](auto& r) { return r.group == group; });
    return;
  }
  auto place = map->find(what.start);
  std::erase(place->second, group);
  if (place->second.empty()) map->erase(place);
  if (map != &prefixes_) return;
  auto length = prefix_lengths_.find(what.start.size());
  if (--length->second == 0) prefix_lengths_.erase(length);
}

} // namespace troupe
