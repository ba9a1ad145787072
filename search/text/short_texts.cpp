#include "search/text/short_texts.hpp"

#include <algorithm>
#include <bitset>

namespace troupe::search {

namespace {

/// After so many unwanted texts in a row, it is faster to search for the next wanted one.
constexpr std::size_t passed_max = 64;

/// Whether the newer texts are to be merged with so many older ones, all of which that moves.
bool are_many_beside(std::size_t newer, std::size_t older) {
  return newer > 256 + older / 16;
}

/// Those of `old` for which keeps() holds, and all of `more`, which is sorted.
template <class Keeps>
ascending_numbers merged_texts(const ascending_numbers& old, std::span<const std::uint64_t> more,
                               Keeps keeps) {
  ascending_numbers all;
  all.reserve(old.encoded_bytes() + more.size() * varint_bytes_max);
  auto next = more.begin();
  old.each_from(0, [&](std::uint64_t t) {
    for (; next != more.end() && *next < t; ++next)
      all.push_back(*next);
    if (keeps(t)) all.push_back(t);
    return true;
  });
  for (; next != more.end(); ++next)
    all.push_back(*next);
  return all;
}

} // namespace

void short_texts::add(const slot_table& slots, std::uint32_t hash, slot_t s) {
  recent_.push_back(text{hash} << 32 | slots.to_stored(s));
  if (!are_many_beside(recent_.size() - recent_sorted_, recent_sorted_)) return;
  const auto newest = recent_.begin() + static_cast<std::ptrdiff_t>(recent_sorted_);
  std::sort(newest, recent_.end());
  std::inplace_merge(recent_.begin(), newest, recent_.end());
  if (are_many_beside(recent_.size(), sorted_.size())) {
    sorted_ = merged_texts(sorted_, recent_, [](text) { return true; });
    recent_.clear();
  }
  recent_sorted_ = recent_.size();
}

std::optional<slot_t> short_texts::live_slot(const slot_table& slots, text t) const {
  const auto s = slots.from_stored(static_cast<slot_t>(t));
  if (s >= slots.end()) return std::nullopt;
  if (slots.live(s)) return s;
  const auto found = std::ranges::lower_bound(moves_, s, {}, &slot_move::from);
  if (found == moves_.end() || found->from != s || !slots.live(found->to)) return std::nullopt;
  return found->to;
}

short_texts::text short_texts::next_among(const slot_table& slots, text t, const number_set& among) const {
  const auto s = slots.from_stored(static_cast<slot_t>(t));
  const bool numbers_wrap = slots.to_stored(slots.end()) < slots.to_stored(0);
  if (numbers_wrap || s >= slots.end() || (!moves_.empty() && s < moves_.back().from)) return t;
  const auto next = among.next(s + 1);
  return t >> 32 << 32 | (next == number_set::none ? UINT32_MAX : slots.to_stored(next));
}

void short_texts::find(const slot_table& slots, std::span<const std::uint32_t> hashes,
                       const std::function<bool(std::size_t, slot_t)>& use, pace pacing,
                       const number_set* among) const {
  if (hashes.empty()) return;
  const auto goes_on = [&](std::size_t i, text t) {
    pacing.spend(20);
    const auto s = live_slot(slots, t);
    return !s || use(i, *s);
  };
  std::vector<bool> ended(hashes.size());
  std::bitset<65'536> maybe; // spares most of the newest texts a binary search
  const auto in_order = std::span{recent_}.first(recent_sorted_);
  auto next = in_order.begin();
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    pacing.spend(300);
    maybe[hashes[i] % maybe.size()] = true;
    text wanted = text{hashes[i]} << 32;
    for (std::size_t passed = passed_max; passed == passed_max;) {
      passed = 0;
      sorted_.each_from(wanted, [&](text t) {
        if (t >> 32 != hashes[i]) return false;
        if (t < wanted) return ++passed < passed_max;
        passed = 0;
        if (among != nullptr) wanted = next_among(slots, t, *among);
        ended[i] = !goes_on(i, t);
        return !ended[i];
      });
    }
    next = std::lower_bound(next, in_order.end(), text{hashes[i]} << 32);
    for (; next != in_order.end() && *next >> 32 == hashes[i] && !ended[i]; ++next)
      ended[i] = !goes_on(i, *next);
  }
  for (const auto t : std::span{recent_}.subspan(recent_sorted_)) {
    const auto hash = static_cast<std::uint32_t>(t >> 32);
    if (!maybe[hash % maybe.size()]) continue;
    const auto i = static_cast<std::size_t>(std::ranges::lower_bound(hashes, hash) - hashes.begin());
    if (i < hashes.size() && hashes[i] == hash && !ended[i]) ended[i] = !goes_on(i, t);
  }
}

ascending_numbers short_texts::live_texts(const slot_table& slots) const {
  const auto stays = [&](text t) {
    const auto s = slots.from_stored(static_cast<slot_t>(t));
    return s < slots.end() && slots.live(s);
  };
  std::vector<text> more;
  const auto gather = [&](text t) {
    if (const auto s = live_slot(slots, t)) more.push_back(t >> 32 << 32 | slots.to_stored(*s));
  };
  std::ranges::for_each(recent_, gather);
  if (!moves_.empty())
    sorted_.each_from(0, [&](text t) {
      if (!stays(t)) gather(t);
      return true;
    });
  std::ranges::sort(more);
  return merged_texts(sorted_, more, stays);
}

void short_texts::reclaim(const slot_table& slots) {
  sorted_ = live_texts(slots);
  sorted_.shrink();
  recent_ = std::vector<text>{};
  recent_sorted_ = 0;
  moves_ = std::vector<slot_move>{};
}

} // namespace troupe::search
