#include "search/text/short_texts.hpp"

#include <algorithm>
#include <bitset>

namespace troupe::search {

namespace {

/// At most recent_flat plus one in recent_share of the texts may be unsorted: a search examines each of them.
constexpr std::size_t recent_flat = 256;
constexpr std::size_t recent_share = 16;

} // namespace

void short_texts::add(const slot_table& slots, std::uint32_t hash, slot_t s) {
  recent_.push_back(text{hash} << 32 | slots.to_stored(s));
  if (recent_.size() > recent_flat + sorted_.size() / recent_share) merge();
}

void short_texts::merge() {
  const auto old = static_cast<std::ptrdiff_t>(sorted_.size());
  std::sort(recent_.begin(), recent_.end());
  sorted_.insert(sorted_.end(), recent_.begin(), recent_.end());
  std::inplace_merge(sorted_.begin(), sorted_.begin() + old, sorted_.end());
  recent_.clear();
}

void short_texts::find(const slot_table& slots, std::span<const std::uint32_t> hashes,
                       const std::function<bool(std::size_t, slot_t)>& use) const {
  if (hashes.empty()) return;
  const auto goes_on = [&](std::size_t i, text t) {
    slots.pacing().spend(20);
    const auto s = slots.from_stored(static_cast<slot_t>(t));
    return s >= slots.end() || !slots.live(s) || use(i, s);
  };
  std::vector<bool> ended(hashes.size());
  std::bitset<65'536> maybe; // spares most of the recent texts a binary search
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    slots.pacing().spend(200);
    maybe[hashes[i] % maybe.size()] = true;
    auto at = std::ranges::lower_bound(sorted_, text{hashes[i]} << 32);
    for (; at != sorted_.end() && *at >> 32 == hashes[i] && !ended[i]; ++at)
      ended[i] = !goes_on(i, *at);
  }
  for (const auto t : recent_) {
    const auto hash = static_cast<std::uint32_t>(t >> 32);
    if (!maybe[hash % maybe.size()]) continue;
    const auto i = static_cast<std::size_t>(std::ranges::lower_bound(hashes, hash) - hashes.begin());
    if (i < hashes.size() && hashes[i] == hash && !ended[i]) ended[i] = !goes_on(i, t);
  }
}

void short_texts::reclaim(const slot_table& slots) {
  const auto is_dead = [&](text t) {
    const auto s = slots.from_stored(static_cast<slot_t>(t));
    return s >= slots.end() || !slots.live(s);
  };
  std::erase_if(sorted_, is_dead);
  std::erase_if(recent_, is_dead);
  if (sorted_.capacity() > 2 * sorted_.size() + recent_flat) sorted_.shrink_to_fit();
}

} // namespace troupe::search
