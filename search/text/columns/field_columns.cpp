#include "search/text/columns/field_columns.hpp"

#include "search/text/columns/sort_value.hpp"

#include <utility>

namespace troupe::search {

namespace {

template <class T, class Dropped>
void reclaim_facts(column_of<T>& c, const slot_table& table, Dropped dropped) {
  fact_slots kept;
  c.repeats = false;
  for (std::size_t i = 0; i < c.slots.size(); ++i) {
    const auto stored = c.slots[i];
    if (!table.live(table.from_stored(stored))) {
      dropped(c.values[i]);
      continue;
    }
    c.repeats = c.repeats || (!kept.empty() && kept.back() == stored);
    c.values[kept.size()] = c.values[i];
    kept.push_back(stored);
  }
  c.values.resize(kept.size());
  if (c.values.capacity() / 2 > kept.size()) c.values.shrink_to_fit();
  c.slots = std::move(kept);
}

} // namespace

std::vector<std::string> field_columns::long_strings_of(const slot_table& slots, pace pacing, slot_t s,
                                                        std::string_view field) const {
  if (!source_.value_of) return {};
  const auto value = source_.value_of(slots.doc(s)).loaded();
  pacing.spend(500 + 3 * value.size());
  return long_strings_in(value.view(), field);
}

bool field_columns::insert_if_packed(const slot_table& slots, pace pacing, field_number f,
                                     slot_set& out) const {
  if (f >= limit()) return true;
  if (unpacked(f) != nullptr) return false;
  pacing.spend(20 + packed_[f].bytes());
  packed_[f].each([&](const packed_fact& fact) { out.insert(slots.from_stored(fact.stored)); });
  return true;
}

bool field_columns::has_any(const slot_table& slots, field_number f, const slot_set& among) const {
  if (f >= limit()) return false;
  const auto* found = unpacked(f);
  if (found == nullptr) {
    bool has = false;
    packed_[f].each(
        [&](const packed_fact& fact) { has = has || among.contains(slots.from_stored(fact.stored)); });
    return has;
  }
  bool has = false;
  found->each([&](const auto& facts) {
    has = has || any_among(facts, slots, {}, &among, [](auto...) { return true; });
  });
  return has;
}

std::size_t field_columns::reclaim(const slot_table& slots, field_number f) {
  if (unpacked(f) == nullptr) {
    bool are_live = true;
    packed_[f].each(
        [&](const packed_fact& fact) { are_live = are_live && slots.live(slots.from_stored(fact.stored)); });
    if (are_live) return packed_[f].bytes() / 4;
  }
  orders_.keep_live(*this, f, slots);
  auto c = take(f);
  const auto looked_at = c.size();
  reclaim_facts(c.numbers, slots, [](double) {});
  reclaim_facts(c.large_numbers, slots, [](json_number) {});
  reclaim_facts(c.booleans, slots, [](std::uint8_t) {});
  reclaim_facts(c.long_strings, slots, [](no_value) {});
  reclaim_facts(c.keywords, slots, [&](term_id id) { keywords_.release(id); });
  store(f, std::move(c));
  return looked_at + 10;
}

} // namespace troupe::search
