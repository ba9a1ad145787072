#include "search/text/columns/field_columns.hpp"

#include "search/documents/times.hpp"
#include "search/text/columns/fact_comparison.hpp"
#include "search/text/columns/sort_value.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace troupe::search {

namespace {

/// For insert_chosen().
template <class Fits>
auto one_by_one(pace pacing, std::size_t work, Fits fits) {
  return [pacing, work, fits](auto chunk) mutable {
    pacing.spend(work * chunk.size());
    return bits_where(chunk, fits);
  };
}

/// Inserts the slots of all facts of a column.
template <class T>
void insert_every(const column_of<T>& column, const slot_table& table, pace pacing, slot_set& out) {
  insert_chosen(column, table, pacing, out, [](auto chunk) { return all_bits(chunk.size()); });
}

/// Inserts the slots that have one fact for which all the comparisons hold.
void insert_matches(const field_columns::column& c, const slot_table& table, pace pacing,
                    std::span<fact_comparison> all, slot_set& out) {
  const auto scan = [&](const auto& facts, auto takes_them) {
    if (!std::ranges::all_of(all, takes_them)) return;
    insert_chosen(facts, table, pacing, out, [&](auto chunk) {
      auto bits = all.front().bits(chunk);
      for (auto& other : all.subspan(1))
        if (bits != 0) bits &= other.bits(chunk);
      return bits;
    });
  };
  scan(c.numbers, &fact_comparison::takes_numbers);
  scan(c.large_numbers, &fact_comparison::takes_numbers);
  scan(c.booleans, &fact_comparison::takes_booleans);
  scan(c.keywords, &fact_comparison::takes_keywords);
  if (std::ranges::all_of(all, &fact_comparison::takes_long_strings))
    insert_every(c.long_strings, table, pacing, out);
}

/// Returns whether a document may have several facts in the field.
bool may_repeat(const field_columns::column& c) {
  const auto count = [](const auto& facts) { return facts.repeats ? 2 : facts.slots.empty() ? 0 : 1; };
  return count(c.numbers) + count(c.large_numbers) + count(c.booleans) + count(c.keywords) +
             count(c.long_strings) >
         1;
}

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

void field_columns::insert_long_equals(const slot_table& slots, pace pacing, const column& c,
                                       std::span<const query_node> values, slot_set& out) const {
  std::set<std::string_view> wanted;
  for (const auto& one : values)
    if (one.text.size() > keyword_bytes_max) wanted.insert(one.text);
  for (std::size_t i = 0; !wanted.empty() && i < c.long_strings.slots.size(); ++i) {
    const auto s = slots.from_stored(c.long_strings.slots[i]);
    if (!slots.live(s)) continue;
    for (const auto& text : long_strings_of(slots, pacing, s, values.back().field))
      if (wanted.contains(text)) out.insert(s);
  }
}

void field_columns::matches(const slot_table& slots, pace pacing, field_number f, const query_node& node,
                            slot_set& out) const {
  if (f >= limit()) return;
  if (node.tag == query_node::type::has_field && unpacked(f) == nullptr) {
    // It may be asked for each of millions of fields inside an object.
    pacing.spend(20 + packed_[f].bytes());
    return packed_[f].each([&](const packed_fact& fact) { out.insert(slots.from_stored(fact.stored)); });
  }
  const auto found = find(f);
  if (!found) return;
  const auto& c = *found;
  if (node.tag == query_node::type::has_field) {
    insert_every(c.numbers, slots, pacing, out);
    insert_every(c.large_numbers, slots, pacing, out);
    insert_every(c.booleans, slots, pacing, out);
    insert_every(c.keywords, slots, pacing, out);
    return insert_every(c.long_strings, slots, pacing, out);
  }
  const auto insert = [&](query_node::comparison op, slot_set& to) {
    fact_comparison one{node, op, keywords_, pacing};
    insert_matches(c, slots, pacing, {&one, 1}, to);
    if (op == query_node::comparison::equal) insert_long_equals(slots, pacing, c, {&node, 1}, to);
  };
  if (node.op != query_node::comparison::not_equal ||
      (!may_repeat(c) && node.text.size() <= keyword_bytes_max))
    return insert(node.op, out);
  slot_set different(slots.end());
  slot_set equal(slots.end());
  insert(query_node::comparison::not_equal, different);
  insert(query_node::comparison::equal, equal);
  different.subtract(equal);
  out.unite(different);
  pacing.spend(4 * out.words());
}

void field_columns::matches_range(const slot_table& slots, pace pacing, field_number f,
                                  std::span<const query_node> bounds, slot_set& out) const {
  const auto c = find(f);
  if (!c) return;
  std::vector<fact_comparison> all;
  for (const auto& one : bounds)
    all.emplace_back(one, one.op, keywords_, pacing);
  insert_matches(*c, slots, pacing, all, out);
}

void field_columns::matches_any(const slot_table& slots, pace pacing, field_number f,
                                std::span<const query_node> values, slot_set& out) const {
  using type = query_node::type;
  const auto c = find(f);
  if (!c) return;
  absl::flat_hash_set<term_id> strings;
  absl::flat_hash_set<double> numbers;
  std::set<json_number> large_numbers;
  std::set<std::uint8_t> booleans;
  std::set<std::string, std::less<>> times;
  absl::flat_hash_set<double> unix_times;
  for (const auto& one : values) {
    pacing.spend(100);
    if (one.tag == type::number && one.number.beyond == 0) numbers.insert(one.number.nearest);
    if (one.tag == type::number && one.number.beyond != 0) large_numbers.insert(one.number);
    if (one.tag == type::boolean) booleans.insert(static_cast<std::uint8_t>(one.number != 0));
    if (one.tag == type::time) {
      times.insert(value_of_string(one.text).text);
      unix_times.insert(one.number.nearest);
    } else if (one.tag == type::keyword || !one.text.empty()) {
      strings.insert(keywords_.find(one.text));
    }
  }
  strings.erase(term_id{term_dictionary::none});
  const auto scan = [&](const auto& facts, const auto& wanted) {
    if (wanted.empty()) return;
    insert_chosen(facts, slots, pacing, out,
                  one_by_one(pacing, 5, [&](auto v) { return wanted.contains(v); }));
  };
  scan(c->keywords, strings);
  scan(c->numbers, numbers);
  scan(c->large_numbers, large_numbers);
  scan(c->booleans, booleans);
  insert_long_equals(slots, pacing, *c, values, out);
  if (times.empty()) return;
  std::string scratch;
  const auto is_listed = [&](term_id v) { return times.contains(sortable_text(keyword(v).view(), scratch)); };
  insert_chosen(c->keywords, slots, pacing, out, one_by_one(pacing, 200, is_listed));
  const auto is_listed_time = [&](json_number v) { return unix_times.contains(microseconds_of(v.nearest)); };
  insert_chosen(c->numbers, slots, pacing, out, one_by_one(pacing, 10, is_listed_time));
  insert_chosen(c->large_numbers, slots, pacing, out, one_by_one(pacing, 10, is_listed_time));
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
  const auto any = [&](const auto& column) {
    return column.slots.any_of([&](slot_t stored) { return among.contains(slots.from_stored(stored)); });
  };
  const auto& c = *found;
  return any(c.numbers) || any(c.large_numbers) || any(c.booleans) || any(c.keywords) || any(c.long_strings);
}

std::size_t field_columns::reclaim(const slot_table& slots, field_number f) {
  if (unpacked(f) == nullptr) {
    bool are_live = true;
    packed_[f].each(
        [&](const packed_fact& fact) { are_live = are_live && slots.live(slots.from_stored(fact.stored)); });
    if (are_live) return packed_[f].bytes() / 4;
  }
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
