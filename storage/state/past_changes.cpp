#include "storage/state/past_changes.hpp"

#include <algorithm>

namespace troupe::storage {

bool past_changes::advance(const key_space& keys, std::size_t work) {
  if (position_.done)
    sort(work);
  else
    collect(keys, work);
  return complete();
}

void past_changes::collect(const key_space& keys, std::size_t work) {
  // No read view is open: compaction may have freed versions since the last step, also the next one.
  begin_ = std::max(begin_, keys.kept_from());
  if (next_revision_ <= begin_) position_.next = nullptr;
  keys.walk(position_, begin_, end_, [&](std::string_view key, const version& v) {
    // The value that was there at `begin_` is no change.
    if (v.mod_revision > begin_ && v.mod_revision <= end_) add(v.mod_revision, key);
    return work-- > 1;
  });
  if (position_.next) next_revision_ = position_.next->mod_revision;
  unsorted_ = records_.size();
}

void past_changes::add(revision_t revision, std::string_view key) {
  records_.push_back({revision, compact_key{key}});
  std::ranges::push_heap(records_, {}, &record::revision);
  if (records_.size() <= capacity_) return;
  // The newest revision is now incomplete. sort() removes the rest of it.
  end_ = records_.front().revision - 1;
  std::ranges::pop_heap(records_, {}, &record::revision);
  records_.pop_back();
}

void past_changes::sort(std::size_t work) {
  for (; unsorted_ > 0 && work > 0; --unsorted_, --work) {
    std::ranges::pop_heap(records_.begin(), records_.begin() + static_cast<std::ptrdiff_t>(unsorted_), {},
                          &record::revision);
    if (records_.back().revision > end_) records_.pop_back();
  }
}

} // namespace troupe::storage
