#include "storage/state/key_counts.hpp"

#include "storage/state/key_space_version.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::storage {

namespace {

key_tally tally_of(const key_slot& slot) {
  return {1, slot.newest->tombstone() ? 0U : 1U};
}

/// The shortest prefix of `above` that is larger than `below`, so that long keys are seldom copied whole.
std::string_view separator_of(std::string_view below, std::string_view above) {
  const auto differs = std::mismatch(below.begin(), below.end(), above.begin(), above.end()).second;
  return {above.begin(), differs + 1};
}

} // namespace

key_counts::key_counts(const key_set& keys) : keys_(keys) {
  partitions_.push_back({compact_key{""}, {}});
}

void key_counts::changed(const key_probe& key, int slots, int existing, revision_t at) {
  adjust(key, slots, existing, at);
  if (existing != 0) log_.add(at, key.bytes, existing > 0, keys_.size());
}

void key_counts::loaded(const key_probe& key, bool exists, revision_t at) {
  adjust(key, 1, exists ? 1 : 0, at);
  log_.begin_after(at);
}

std::size_t key_counts::partition_of(const key_probe& key) const {
  const auto after =
      std::partition_point(partitions_.begin() + 1, partitions_.end(),
                           [&](const partition& p) { return compare_keys{}(p.from, key) <= 0; });
  return static_cast<std::size_t>(after - partitions_.begin()) - 1;
}

bool key_counts::holds(std::size_t place, const key_probe& key) const {
  return place < partitions_.size() && compare_keys{}(partitions_[place].from, key) <= 0 &&
         (place + 1 == partitions_.size() || compare_keys{}(partitions_[place + 1].from, key) > 0);
}

void key_counts::adjust(const key_probe& key, int slots, int existing, revision_t at) {
  if (!holds(recent_, key)) recent_ = partition_of(key);
  const auto place = recent_;
  auto& tally = partitions_[place].tally;
  tally += {static_cast<std::uint64_t>(slots), static_cast<std::uint64_t>(existing)}; // -1 wraps around
  if (slots > 0 || existing != 0) partitions_[place].changed = std::max(partitions_[place].changed, at);
  if (tally.slots > partition_slots_max) split(place);
  if (slots >= 0) return;
  merge_with_next(place);
  if (place > 0) merge_with_next(place - 1);
}

void key_counts::split(std::size_t place) {
  auto& whole = partitions_[place];
  key_tally lower;
  auto slot = keys_.lower_bound(key_probe{whole.from.view()});
  for (; lower.slots < partition_slots_max / 2; ++slot)
    lower += tally_of(*slot);
  partition upper{compact_key{separator_of(std::prev(slot)->key.view(), slot->key.view())},
                  {whole.tally.slots - lower.slots, whole.tally.existing - lower.existing},
                  whole.changed};
  whole.tally = lower;
  partitions_.insert(partitions_.begin() + static_cast<std::ptrdiff_t>(place + 1), std::move(upper));
}

/// Only up to half the limit, so that a key which comes and goes does not split and merge by turns.
void key_counts::merge_with_next(std::size_t place) {
  if (place + 1 == partitions_.size()) return;
  auto& lower = partitions_[place].tally;
  const auto& upper = partitions_[place + 1].tally;
  if (lower.slots + upper.slots > partition_slots_max / 2) return;
  lower += upper;
  partitions_[place].changed = std::max(partitions_[place].changed, partitions_[place + 1].changed);
  partitions_.erase(partitions_.begin() + static_cast<std::ptrdiff_t>(place + 1));
}

key_counts::iterator key_counts::skip_deleted(iterator slot, iterator last, revision_t at) const {
  auto place = partition_of(key_probe{slot->key.view()});
  if (!partitions_[place].is_empty_since(at)) return std::next(slot);
  while (place < partitions_.size() && partitions_[place].is_empty_since(at))
    ++place;
  if (place == partitions_.size()) return last;
  const auto from = partitions_[place].from.view();
  return last != keys_.end() && last->key.view() < from ? last : keys_.lower_bound(key_probe{from});
}

key_counts::iterator key_counts::skip_deleted_back(iterator first, iterator slot, revision_t at) const {
  auto place = partition_of(key_probe{slot->key.view()});
  if (!partitions_[place].is_empty_since(at)) return slot;
  while (place > 0 && partitions_[place - 1].is_empty_since(at))
    --place;
  const auto from = partitions_[place].from.view();
  return first->key.view() >= from ? first : keys_.lower_bound(key_probe{from});
}

key_tally key_counts::walk(std::string_view start, std::string_view end) const {
  key_tally sum;
  const auto last = end.empty() ? keys_.end() : keys_.lower_bound(key_probe{end});
  for (auto slot = start.empty() ? keys_.begin() : keys_.lower_bound(key_probe{start}); slot != last; ++slot)
    sum += tally_of(*slot);
  return sum;
}

key_tally key_counts::tally(std::string_view start, std::string_view end) const {
  if (!end.empty() && start >= end) return {};
  const auto first = start.empty() ? 0 : partition_of(key_probe{start});
  const auto last = end.empty() ? partitions_.size() - 1 : partition_of(key_probe{end});
  if (first == last) return walk(start, end);
  auto sum = walk(start, partitions_[first + 1].from.view());
  for (auto inner = first + 1; inner < last; ++inner)
    sum += partitions_[inner].tally;
  return sum += walk(partitions_[last].from.view(), end);
}

} // namespace troupe::storage
