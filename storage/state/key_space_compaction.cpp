// Frees the versions that compaction has released, and says what is still known of them.

#include "base/assert.hpp"
#include "storage/state/key_space_index.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// Of a range whose compacted writes are asked for.
constexpr std::size_t checked_versions_max = 100'000;

bool is_deletion(const version& v) {
  return v.tombstone() && !ends_nothing(v);
}

} // namespace

void key_space::compact(revision_t at) {
  compacted_ = std::max(compacted_, std::min(at, revision_));
}

void key_space::seal(revision_t at) {
  sealed_.at = at;
  hide_sealed();
  sealed_.bytes = 0;
  if (last_loaded_) return; // A snapshot lacks those values.
  const auto revision_of = [](const version* v) { return v->mod_revision; };
  for (auto v = std::ranges::lower_bound(replacing_, at, {}, revision_of);
       v != replacing_.end() && revision_of(*v) == at; ++v)
    if ((*v)->older) sealed_.bytes += version_charge + (*v)->older->value.size();
}

/// Removes the key from the map if the tombstone is still its newest version. No read needs the versions
/// before it.
void key_space::forget(version* tombstone) {
  auto place = index_->keys.find(key_probe{tombstone->value.view()});
  TROUPE_ASSERT(place != index_->keys.end(), "a key keeps its place while it has versions");
  if (place->newest != tombstone) return;
  bytes_ -= tombstone->value.size();
  index_->keys.erase(place);
  index_->counts.changed(key_probe{tombstone->value.view()}, -1, 0, revision_);
  drop(tombstone);
}

bool key_space::free_some(std::size_t work) {
  auto floor = compacted_;
  for (auto f : read_view_floors_)
    floor = std::min(floor, f);
  if (!holds_.empty()) floor = std::min(floor, *holds_.begin());
  if (watch_floor_) floor = std::min(floor, *watch_floor_);
  const auto before = bytes();
  const bool more_versions = free_replaced(floor, work);
  const bool more_orders = orders_.free_some(floor, work);
  freed_bytes_ += before - bytes();
  return more_versions || more_orders;
}

bool key_space::free_replaced(revision_t floor, std::size_t work) {
  while (!replacing_.empty() && replacing_.front()->mod_revision <= floor) {
    if (work-- == 0) return true;
    auto* v = replacing_.front();
    replacing_.pop_front();
    if (is_deletion(*v)) deletions_.add(v->value.view(), v->mod_revision);
    auto* older = std::exchange(v->older, nullptr);
    if (!older) { // emptied by widen()
      pool_.destroy(v);
      continue;
    }
    TROUPE_ASSERT(!older->older, "versions die in the order in which they were replaced");
    drop(older);
    if (v->tombstone()) forget(v);
  }
  return false;
}

revision_t key_space::open_read_view() {
  read_view_floors_.push_back(compacted_);
  last_read_view_ = revision();
  return compacted_;
}

void key_space::close_read_view(revision_t floor) {
  auto place = std::find(read_view_floors_.begin(), read_view_floors_.end(), floor);
  TROUPE_ASSERT(place != read_view_floors_.end(), "a read view is closed once");
  read_view_floors_.erase(place);
}

write_bounds key_space::compacted_writes(std::string_view start, std::string_view end) const {
  write_bounds found{{}, deletions_.newest_in(start, end)};
  std::size_t checked = 0;
  for (auto [place, last] = index_->range(start, end); place != last; ++place)
    for (const version* v = place->newest; v; v = v->older) {
      if (++checked > checked_versions_max)
        return {compacted_, std::max(found.last_deletion, std::min(last_deletion_, compacted_))};
      if (v->mod_revision > compacted_) continue;
      if (!v->tombstone()) found.last_put = std::max(found.last_put, v->mod_revision);
      if (is_deletion(*v)) found.last_deletion = std::max(found.last_deletion, v->mod_revision);
    }
  return found;
}

revision_t key_space::add_deletions(deletion_summary& to, revision_t after, revision_t last,
                                    std::size_t work) const {
  auto next = std::ranges::upper_bound(replacing_, after, {}, [](const auto* v) { return v->mod_revision; });
  for (std::size_t done = 0; next != replacing_.end() && (*next)->mod_revision <= last; ++next, ++done) {
    const auto& v = **next;
    if (done >= work && v.mod_revision > after) return after;
    if (is_deletion(v)) to.add(v.value.view(), v.mod_revision);
    after = v.mod_revision;
  }
  return last;
}

} // namespace troupe::storage
