#include "search/text/columns/value_counts.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr std::uint32_t no_row = UINT32_MAX;

} // namespace

value_counts::value_counts(std::span<const counted_slots> all, pace pacing, bool may_repeat,
                           bool keeps_members)
    : all_(all), pacing_(pacing), may_repeat_(may_repeat), values_(pacing), ordered_members_(all.size()) {
  std::size_t slots = 0;
  for (const auto& one : all) {
    first_owners_.push_back(static_cast<std::uint32_t>(std::exchange(slots, slots + one.among->places())));
    if (keeps_members) members_.emplace_back().reserve(one.among->count());
  }
  const auto* groups = all.front().groups;
  if (groups == nullptr && !may_repeat) return;
  seen_ = filled(groups != nullptr ? groups->count() + 1 : slots, 0, pacing);
  further_pairs_.emplace(pacing);
}

void value_counts::count(std::size_t place, std::span<const slot_t> slots, std::span<const counted_key> keys,
                         std::span<const term_id> keywords, bool repeats) {
  pacing_.spend((further_pairs_ ? 100 : 20) * slots.size());
  std::array<member, batch_facts> found;
  std::size_t size = 0;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const member one{slots[i], values_.of(keys[i])};
    if (one.entry == counts_.size()) [[unlikely]]
      counts_.push_back({0, static_cast<std::uint32_t>(place), keywords[i]});
    if (!repeats || std::exchange(last_, one) != one) found[size++] = one;
  }
  const auto added = std::span{found}.first(size);
  if (further_pairs_)
    for (const auto one : added)
      count_once(place, one.slot, one.entry);
  else
    for (const auto one : added)
      ++counts_[one.entry].count;
  if (!members_.empty()) members_[place].append_range(added);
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
  if (members_.empty()) return;
  auto& all = members_[place];
  const auto added = all.begin() + static_cast<std::ptrdiff_t>(ordered_members_[place]);
  if (added == all.end()) return;
  const auto by_slot = pacing_.comparing([](member a, member b) { return a.slot < b.slot; });
  std::inplace_merge(all.begin(), added, all.end(), by_slot);
  if (may_repeat_) {
    for (auto first = all.begin(), end = first; first != all.end(); first = end) {
      end = std::find_if(first, all.end(), [&](member one) { return one.slot != first->slot; });
      std::sort(first, end, pacing_.comparing(std::less{}));
    }
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  ordered_members_[place] = all.size();
}

template <class T>
void value_counts::summarise(std::size_t place, const column_of<T>& column,
                             std::span<const std::uint32_t> rows, std::span<number_summary> out) const {
  const auto& table = all_[place].index->slots();
  const auto& members = members_[place];
  auto next = members.begin();
  const auto add_to_entries = [&](slot_t s, const auto& numbers) {
    while (next != members.end() && next->slot < s)
      ++next;
    for (; next != members.end() && next->slot == s; ++next)
      if (const auto row = rows[next->entry]; row != no_row) out[row].add(numbers);
  };
  const auto add_batch = [&](std::span<const slot_t> slots, std::span<const T> numbers) {
    pacing_.spend(10 * slots.size());
    for (std::size_t i = 0; i < slots.size(); ++i)
      add_to_entries(slots[i], numbers[i]);
  };
  if (!column.repeats) return each_batch_among(column, table, pacing_, *all_[place].among, add_batch);
  // A document with many entries and many numbers must not take the time of their product.
  slot_t current = 0;
  number_summary own;
  each_among(column, table, pacing_, *all_[place].among, 50, [&](slot_t s, T v) {
    if (s != current) add_to_entries(std::exchange(current, s), std::exchange(own, {}));
    own.add(v);
  });
  add_to_entries(current, own);
}

std::vector<number_summary> value_counts::summarise(std::string_view field,
                                                    std::span<const std::uint32_t> entries) const {
  auto rows = filled(size(), no_row, pacing_);
  for (std::uint32_t row = 0; row < entries.size(); ++row)
    rows[entries[row]] = row;
  std::vector<number_summary> out(entries.size());
  for (std::size_t place = 0; place < all_.size(); ++place)
    if (const auto c = all_[place].index->columns().find(all_[place].index->fields().find(field))) {
      summarise(place, c->numbers, rows, out);
      summarise(place, c->large_numbers, rows, out);
    }
  return out;
}

bool value_counts::has_several_of_both(std::string_view field) const {
  bool found = false;
  for (std::size_t place = 0; place < all_.size(); ++place) {
    const auto& index = *all_[place].index;
    const auto c = index.columns().find(index.fields().find(field));
    if (!c || !c->numbers.repeats) continue;
    each_among(c->numbers, index.slots(), pacing_, *all_[place].among, 50,
               [&, last = slot_t{UINT32_MAX}](slot_t s, double) mutable {
                 if (!found && std::exchange(last, s) == s)
                   found = std::ranges::equal_range(members_[place], s, {}, &member::slot).size() > 1;
               });
  }
  return found;
}

} // namespace troupe::search
