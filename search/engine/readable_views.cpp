#include "search/engine/readable_views.hpp"

#include <algorithm>

namespace troupe::search {

const index_view& readable_views::of(const key_ranges& keys, const corpus& docs, const inverted_index& index,
                                     pace pacing, posting_caches& caches) {
  if (const auto found = std::ranges::find(views_, keys, &kept::keys); found != views_.end()) {
    if (found->view.catch_up([&](doc_id d) { return keys.contains(docs.at(d).key); })) {
      views_.splice(views_.begin(), views_, found);
      return found->view;
    }
    views_.erase(found);
  }
  // Otherwise a worker that is refused a second turn would never get the view.
  const work_meter::cache_fill filling{pacing.meter};
  index_view made{index, docs.with_keys(keys, pacing), pacing, &caches};
  if (views_.size() == views_max) views_.pop_back();
  views_.push_front({keys, std::move(made)});
  return views_.front().view;
}

std::uint64_t readable_views::memory_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& one : views_)
    bytes += sizeof one.keys + one.view.memory_bytes();
  return bytes;
}

} // namespace troupe::search
