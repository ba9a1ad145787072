#include "search/engine/readable_views.hpp"

namespace troupe::search {

std::size_t readable_views::keys_hash::operator()(const key_ranges& keys) const {
  std::size_t hash = 0;
  for (const auto& one : keys.ranges())
    hash = 31 * hash + hash_of_text(one.start);
  return hash;
}

std::uint64_t readable_views::kept::grown_by() const {
  std::uint64_t bytes = sizeof *this + view.memory_bytes();
  for (const auto& one : keys.ranges())
    bytes += sizeof one + one.start.size() + one.end.size();
  return bytes - counted_bytes;
}

void readable_views::erase(place one) {
  bytes_ -= one->counted_bytes;
  by_keys_.erase(one->keys);
  views_.erase(one);
}

const index_view& readable_views::of(const key_ranges& keys, const corpus& docs, const inverted_index& index,
                                     pace pacing, posting_caches& caches) {
  // Only the view that was used last can have grown.
  if (!views_.empty()) {
    const auto more = views_.front().grown_by();
    views_.front().counted_bytes += more;
    bytes_ += more;
  }
  if (const auto found = by_keys_.find(keys); found != by_keys_.end()) {
    const auto one = found->second;
    if (one->view.catch_up([&](doc_id d) { return keys.contains(docs.at(d).key); })) {
      views_.splice(views_.begin(), views_, one);
      return one->view;
    }
    erase(one);
  }
  // Otherwise a worker that is refused a second turn would never get the view.
  const work_meter::cache_fill filling{pacing.meter};
  index_view made{index, docs.with_keys(keys, pacing), pacing, &caches};
  while (views_.size() >= views_min && bytes_ > bytes_max)
    erase(std::prev(views_.end()));
  views_.push_front({keys, std::move(made)});
  by_keys_.emplace(views_.front().keys, views_.begin());
  return views_.front().view;
}

} // namespace troupe::search
