#include "search/text/columns/field_columns.hpp"

#include "base/rfc3339.hpp"
#include "search/documents/times.hpp"
#include "search/text/columns/sort_value.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>
#include <utility>

namespace troupe::search {

namespace {

template <class T>
bool holds(query_node::comparison op, const T& left, const T& right) {
  using op_t = query_node::comparison;
  switch (op) {
  case op_t::equal: return left == right;
  case op_t::not_equal: return left != right;
  case op_t::less: return left < right;
  case op_t::less_equal: return left <= right;
  case op_t::greater: return left > right;
  case op_t::greater_equal: return left >= right;
  }
  return false;
}

/// Compares the time that a text spells with that of the node.
bool holds_for_time(const query_node& node, std::string_view text) {
  const auto time = parse_rfc3339(text);
  if (!time) return node.op == query_node::comparison::not_equal;
  if (const auto rounded = static_cast<double>(*time); rounded != node.number.nearest || node.text.empty())
    return holds(node.op, rounded, node.number.nearest);
  // Sorting knows all digits.
  return holds(node.op, value_of_string(text).text, value_of_string(node.text).text);
}

/// The numbers that satisfy a comparison, both included; for not_equal the one that does not.
std::pair<double, double> bounds_of(query_node::comparison op, double number) {
  using op_t = query_node::comparison;
  constexpr auto infinity = std::numeric_limits<double>::infinity();
  switch (op) {
  case op_t::less: return {-infinity, std::nextafter(number, -infinity)};
  case op_t::less_equal: return {-infinity, number};
  case op_t::greater: return {std::nextafter(number, infinity), infinity};
  case op_t::greater_equal: return {number, infinity};
  case op_t::equal:
  case op_t::not_equal: break;
  }
  return {number, number};
}

/// For insert_chosen().
template <class Fits>
auto one_by_one(pace pacing, std::size_t work, Fits fits) {
  return [pacing, work, fits](auto chunk) mutable {
    pacing.spend(work * chunk.size());
    return bits_where(chunk, fits);
  };
}

void match_numbers(const slot_table& table, pace pacing, const field_columns::column& c,
                   const query_node& node, slot_set& out) {
  const auto exactly = one_by_one(pacing, 3, [&](json_number v) { return holds(node.op, v, node.number); });
  insert_chosen(c.large_numbers, table, pacing, out, exactly);
  if (node.number.beyond != 0) return insert_chosen(c.numbers, table, pacing, out, exactly);
  const auto bounds = bounds_of(node.op, node.number.nearest);
  insert_chosen(c.numbers, table, pacing, out, [&](std::span<const double> chunk) {
    const auto bits = bits_between(chunk, bounds.first, bounds.second);
    return node.op == query_node::comparison::not_equal ? bits ^ all_bits(chunk.size()) : bits;
  });
}

/// A long string differs from all strings and times that a condition may have.
void match_long_strings(const slot_table& table, pace pacing, const field_columns::column& c,
                        const query_node& node, slot_set& out) {
  if (node.op == query_node::comparison::not_equal)
    insert_chosen(c.long_strings, table, pacing, out, [](auto chunk) { return all_bits(chunk.size()); });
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

void field_columns::match_keywords(const slot_table& slots, pace pacing, const column& c,
                                   const query_node& node, slot_set& out) const {
  using op_t = query_node::comparison;
  if (node.op != op_t::equal && node.op != op_t::not_equal) {
    const std::string_view text = node.text;
    return insert_chosen(c.keywords, slots, pacing, out, one_by_one(pacing, 10, [&](term_id v) {
                           return holds(node.op, keyword(v).view(), text);
                         }));
  }
  match_long_strings(slots, pacing, c, node, out);
  const auto id = keywords_.find(node.text);
  if (id == term_dictionary::none && node.op == op_t::equal) return;
  insert_chosen(c.keywords, slots, pacing, out, [&](std::span<const term_id> chunk) {
    const auto bits = bits_equal(chunk, id);
    return node.op == op_t::equal ? bits : bits ^ all_bits(chunk.size());
  });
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
  switch (node.tag) {
  case query_node::type::number:
    match_numbers(slots, pacing, c, node, out);
    if (!node.text.empty()) match_keywords(slots, pacing, c, node, out);
    break;
  case query_node::type::time: {
    // Texts repeat, and reading a time takes longer than a comparison.
    std::vector<std::pair<term_id, bool>> known(4096, {term_dictionary::none, false});
    insert_chosen(c.keywords, slots, pacing, out, one_by_one(pacing, 40, [&](term_id v) {
                    auto& cached = known[v % known.size()];
                    if (cached.first != v) cached = {v, holds_for_time(node, keyword(v).view())};
                    return cached.second;
                  }));
    match_long_strings(slots, pacing, c, node, out);
    if (!node.text.empty()) break;
    const auto as_time = one_by_one(pacing, 5, [&](json_number v) {
      return holds(node.op, static_cast<double>(time_of(v.nearest)) * 1000, node.number.nearest);
    });
    insert_chosen(c.numbers, slots, pacing, out, as_time);
    insert_chosen(c.large_numbers, slots, pacing, out, as_time);
    break;
  }
  case query_node::type::boolean: {
    const std::array fits{holds(node.op, false, node.number != 0), holds(node.op, true, node.number != 0)};
    insert_chosen(c.booleans, slots, pacing, out,
                  one_by_one(pacing, 1, [&](std::uint8_t v) { return fits[v]; }));
    if (!node.text.empty()) match_keywords(slots, pacing, c, node, out);
    break;
  }
  case query_node::type::keyword: match_keywords(slots, pacing, c, node, out); break;
  case query_node::type::has_field: {
    const auto any = [](auto chunk) { return all_bits(chunk.size()); };
    insert_chosen(c.numbers, slots, pacing, out, any);
    insert_chosen(c.large_numbers, slots, pacing, out, any);
    insert_chosen(c.booleans, slots, pacing, out, any);
    insert_chosen(c.keywords, slots, pacing, out, any);
    insert_chosen(c.long_strings, slots, pacing, out, any);
    break;
  }
  default: break;
  }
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
  for (const auto& one : values) {
    pacing.spend(100);
    if (one.tag == type::number && one.number.beyond == 0) numbers.insert(one.number.nearest);
    if (one.tag == type::number && one.number.beyond != 0) large_numbers.insert(one.number);
    if (one.tag == type::boolean) booleans.insert(static_cast<std::uint8_t>(one.number != 0));
    if (one.tag == type::time)
      times.insert(value_of_string(one.text).text);
    else if (one.tag == type::keyword || !one.text.empty())
      strings.insert(keywords_.find(one.text));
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
  if (times.empty()) return;
  std::string scratch;
  const auto is_listed = [&](term_id v) { return times.contains(sortable_text(keyword(v).view(), scratch)); };
  insert_chosen(c->keywords, slots, pacing, out, one_by_one(pacing, 200, is_listed));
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
