#include "search/text/columns/value_counts.hpp"

#include <algorithm>

namespace troupe::search {

value_counts::value_counts(std::span<const counted_slots> all, pace pacing, bool may_repeat,
                           entry_summaries::options summarised)
    : all_(all), pacing_(pacing), may_repeat_(may_repeat), values_(pacing),
      summaries_(all, pacing, std::move(summarised)) {
  std::size_t slots = 0;
  for (const auto& one : all)
    first_owners_.push_back(static_cast<std::uint32_t>(std::exchange(slots, slots + one.among->places())));
  const auto* groups = all.front().groups;
  if (groups == nullptr && !may_repeat) return;
  seen_ = filled(groups != nullptr ? groups->count() + 1 : slots, 0, pacing);
  further_pairs_.emplace(pacing);
}

void value_counts::count(std::size_t place, std::span<const slot_t> slots, std::span<const counted_key> keys,
                         std::span<const term_id> keywords, bool repeats) {
  pacing_.spend((further_pairs_ ? 100 : 20) * slots.size());
  std::array<entry_member, batch_facts> found;
  auto added = std::span{found}.first(slots.size());
  values_.each_of(keys.first(slots.size()), [&](std::size_t i, std::uint32_t entry) {
    found[i] = {slots[i], entry};
  });
  for (std::size_t i = 0; counts_.size() < values_.size(); ++i)
    if (found[i].entry == counts_.size())
      counts_.push_back({0, static_cast<std::uint32_t>(place), keywords[i]});
  if (repeats) {
    std::size_t size = 0;
    for (const auto one : added)
      if (std::exchange(last_, one) != one) found[size++] = one;
    added = added.first(size);
  }
  if (further_pairs_)
    for (const auto one : added)
      count_once(place, one.slot, one.entry);
  else
    for (const auto one : added)
      ++counts_[one.entry].count;
  summaries_.add(place, added, values_.size());
}

void value_counts::count_once(std::size_t place, slot_t s, std::uint32_t number) {
  const auto* groups = all_[place].groups;
  const auto owner = groups != nullptr
                         ? groups->of(s)
                         : first_owners_[place] + static_cast<std::uint32_t>(all_[place].among->place_of(s));
  if (auto& bits = seen_[owner]; number < 32) {
    counts_[number].count += ~bits >> number & 1;
    bits |= 1U << number;
  } else if (const auto known = further_pairs_->size(); further_pairs_->of({owner, number}) == known) {
    ++counts_[number].count;
  }
}

void value_counts::end_column(std::size_t place) {
  last_.slot = UINT32_MAX;
  summaries_.end_column(place, may_repeat_);
}

} // namespace troupe::search
