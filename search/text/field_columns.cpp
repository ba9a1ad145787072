#include "search/text/field_columns.hpp"

#include "base/rfc3339.hpp"
#include "search/text/sort_column.hpp"

#include <algorithm>
#include <functional>
#include <unordered_map>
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
  if (const auto rounded = static_cast<double>(*time); rounded != node.number.nearest)
    return holds(node.op, rounded, node.number.nearest);
  // Sorting knows all digits.
  const doc_id both[]{0, 1};
  sort_column exact{both, false};
  exact.add_string(0, text);
  exact.add_string(1, node.text);
  const auto order = exact.compare(0, 1);
  return holds(node.op, std::is_gt(order), std::is_lt(order));
}

template <class T>
struct value_count {
  T value;
  std::uint64_t count = 0;
};

/// Appends the distinct values of `found`, which may be in any order, with their counts.
template <class T, class Value>
void count_values(std::vector<T>& found, std::vector<value_count<Value>>& counts) {
  std::sort(found.begin(), found.end());
  for (std::size_t i = 0; i < found.size();) {
    auto same = i;
    while (same < found.size() && found[same] == found[i])
      ++same;
    counts.push_back({Value{found[i]}, same - i});
    i = same;
  }
}

/// Appends the `limit` most frequent values, ties in the order of `before`.
template <class Value, class Before, class Show>
void append_most_frequent(std::vector<facet_value>& out, std::vector<value_count<Value>> counts,
                          std::size_t limit, Before before, Show show) {
  const auto shown = counts.begin() + static_cast<std::ptrdiff_t>(std::min(limit, counts.size()));
  std::partial_sort(counts.begin(), shown, counts.end(), [&](const auto& a, const auto& b) {
    return a.count != b.count ? a.count > b.count : before(a.value, b.value);
  });
  for (auto at = counts.begin(); at != shown; ++at) {
    out.push_back(show(at->value));
    out.back().count = at->count;
  }
}

} // namespace

template <class T>
void field_columns::values_of<T>::copy(const slot_table& table, slot_t from, slot_t to) {
  auto at = std::lower_bound(slots.begin(), slots.end(), from,
                             [&](slot_t stored, slot_t s) { return table.from_stored(stored) < s; });
  for (auto i = static_cast<std::size_t>(at - slots.begin());
       i < slots.size() && table.from_stored(slots[i]) == from; ++i)
    add(table.to_stored(to), T{values[i]});
}

template <class T>
template <class Dropped>
void field_columns::values_of<T>::reclaim(const slot_table& table, Dropped dropped) {
  std::size_t kept = 0;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (!table.live(table.from_stored(slots[i]))) {
      dropped(values[i]);
      continue;
    }
    slots[kept] = slots[i];
    values[kept++] = values[i];
  }
  slots.resize(kept);
  values.resize(kept);
  if (slots.capacity() / 2 > kept) {
    slots.shrink_to_fit();
    values.shrink_to_fit();
  }
}

void field_columns::add(const slot_table& slots, slot_t s, field_number f, const field_fact& fact) {
  if (f >= columns_.size()) columns_.resize(std::size_t{f} + 1);
  auto& c = columns_[f];
  const auto stored = slots.to_stored(s);
  switch (fact.tag) {
  case field_fact::type::number:
    // Store -0 as 0 so that both count as one value. NaN compares with nothing and is left out.
    if (fact.number != fact.number) break;
    if (fact.number.beyond != 0)
      c.large_numbers.add(stored, fact.number);
    else
      c.numbers.add(stored, fact.number == 0 ? 0.0 : fact.number.nearest);
    break;
  case field_fact::type::boolean: c.booleans.add(stored, fact.number != 0); break;
  case field_fact::type::long_string: c.long_strings.add(stored, {}); break;
  case field_fact::type::keyword: {
    const auto id = keywords_.intern(std::string_view(fact.keyword).substr(0, keyword_bytes_max));
    if (id >= keyword_facts_.size()) keyword_facts_.resize(std::size_t{id} + 1);
    ++keyword_facts_[id];
    c.keywords.add(stored, id);
    break;
  }
  }
}

void field_columns::copy(const slot_table& slots, field_number f, slot_t from, slot_t to) {
  if (f >= columns_.size()) return;
  auto& c = columns_[f];
  c.numbers.copy(slots, from, to);
  c.large_numbers.copy(slots, from, to);
  c.booleans.copy(slots, from, to);
  c.long_strings.copy(slots, from, to);
  const auto had = c.keywords.values.size();
  c.keywords.copy(slots, from, to);
  for (auto i = had; i < c.keywords.values.size(); ++i)
    ++keyword_facts_[c.keywords.values[i]];
}

void field_columns::matches(const slot_table& slots, field_number f, const query_node& node,
                            slot_set& out) const {
  if (f >= columns_.size()) return;
  auto& c = columns_[f];
  auto scan = [&](const auto& of, auto fits) {
    for (std::size_t i = 0; i < of.slots.size(); ++i)
      if (fits(of.values[i]))
        if (auto s = slots.from_stored(of.slots[i]); slots.live(s)) out.insert(s);
  };
  const auto scan_keywords = [&] {
    if (node.op == query_node::comparison::equal) {
      const auto id = keywords_.find(node.text);
      if (id != term_dictionary::none) scan(c.keywords, [&](term_id v) { return v == id; });
    } else {
      const std::string_view text = node.text;
      scan(c.keywords, [&](term_id v) { return holds(node.op, keywords_.text(v), text); });
    }
  };
  switch (node.tag) {
  case query_node::type::number: {
    auto fits = [&](json_number v) { return holds(node.op, v, node.number); };
    if (node.number.beyond == 0) // nearly always, and faster
      scan(c.numbers, [&](double v) { return holds(node.op, v, node.number.nearest); });
    else
      scan(c.numbers, fits);
    scan(c.large_numbers, fits);
    if (!node.text.empty()) scan_keywords();
    break;
  }
  case query_node::type::time: {
    // Texts repeat, and reading a time takes longer than a comparison.
    std::unordered_map<term_id, bool> known;
    scan(c.keywords, [&](term_id v) {
      const auto [at, is_new] = known.try_emplace(v, false);
      if (is_new) at->second = holds_for_time(node, keywords_.text(v));
      return at->second;
    });
    break;
  }
  case query_node::type::boolean:
    scan(c.booleans, [&](std::uint8_t v) { return holds(node.op, v != 0, node.number != 0); });
    if (!node.text.empty()) scan_keywords();
    break;
  case query_node::type::keyword: scan_keywords(); break;
  case query_node::type::has_field: {
    const auto any = [](auto) { return true; };
    scan(c.numbers, any);
    scan(c.large_numbers, any);
    scan(c.booleans, any);
    scan(c.keywords, any);
    scan(c.long_strings, any);
    break;
  }
  default: break;
  }
}

std::vector<facet_value> field_columns::facets(const slot_table& slots, field_number f, const doc_set& over,
                                               std::size_t limit) const {
  std::vector<facet_value> answer;
  if (f >= columns_.size()) return answer;
  auto& c = columns_[f];
  auto count = [&]<class T, class Value>(const values_of<T>& of, std::vector<value_count<Value>>& counts) {
    std::vector<T> found;
    for (std::size_t i = 0; i < of.slots.size(); ++i)
      if (auto s = slots.from_stored(of.slots[i]); slots.live(s) && over.contains(slots.doc(s)))
        found.push_back(of.values[i]);
    count_values(found, counts);
  };
  std::vector<value_count<json_number>> numbers;
  count(c.numbers, numbers);
  count(c.large_numbers, numbers);
  append_most_frequent(answer, std::move(numbers), limit, std::less{}, [](json_number v) {
    return facet_value{to_text(v), 0, facet_value::type::number};
  });
  std::vector<value_count<std::uint8_t>> booleans;
  count(c.booleans, booleans);
  append_most_frequent(answer, std::move(booleans), limit, std::less{}, [](std::uint8_t v) {
    return facet_value{v != 0 ? "true" : "false", 0, facet_value::type::boolean};
  });
  std::vector<value_count<term_id>> keywords;
  count(c.keywords, keywords);
  append_most_frequent(
      answer, std::move(keywords), limit,
      [&](term_id a, term_id b) { return keywords_.text(a) < keywords_.text(b); },
      [&](term_id v) {
        return facet_value{std::string(keywords_.text(v)), 0, facet_value::type::string};
      });
  std::stable_sort(answer.begin(), answer.end(),
                   [](const facet_value& a, const facet_value& b) { return a.count > b.count; });
  if (answer.size() > limit) answer.resize(limit);
  return answer;
}

void field_columns::fill(sort_column& order, const slot_table& slots, field_number f,
                         const doc_set& of) const {
  if (f >= columns_.size()) return;
  const auto each = [&](const auto& column, auto add) {
    for (std::size_t i = 0; i < column.slots.size(); ++i)
      if (auto s = slots.from_stored(column.slots[i]); slots.live(s) && of.contains(slots.doc(s)))
        add(slots.doc(s), column.values[i]);
  };
  const auto& c = columns_[f];
  each(c.numbers, [&](doc_id d, double v) { order.add_number(d, v); });
  each(c.large_numbers, [&](doc_id d, json_number v) { order.add_number(d, v); });
  each(c.booleans, [&](doc_id d, std::uint8_t v) { order.add_boolean(d, v != 0); });
  each(c.keywords, [&](doc_id d, term_id v) { order.add_string(d, keywords_.text(v)); });
}

bool field_columns::has_any(const slot_table& slots, field_number f, const slot_set& among) const {
  if (f >= columns_.size()) return false;
  const auto any = [&](const auto& column) {
    return std::ranges::any_of(column.slots,
                               [&](slot_t stored) { return among.contains(slots.from_stored(stored)); });
  };
  const auto& c = columns_[f];
  return any(c.numbers) || any(c.large_numbers) || any(c.booleans) || any(c.keywords) || any(c.long_strings);
}

std::size_t field_columns::reclaim(const slot_table& slots, field_number f) {
  auto& c = columns_[f];
  const auto looked_at = c.numbers.slots.size() + c.large_numbers.slots.size() + c.booleans.slots.size() +
                         c.keywords.slots.size() + c.long_strings.slots.size();
  c.numbers.reclaim(slots, [](double) {});
  c.large_numbers.reclaim(slots, [](json_number) {});
  c.booleans.reclaim(slots, [](std::uint8_t) {});
  c.long_strings.reclaim(slots, [](no_value) {});
  c.keywords.reclaim(slots, [&](term_id id) { --keyword_facts_[id]; });
  return looked_at;
}

void field_columns::remove_unused_keywords() {
  std::vector<term_id> gone;
  keywords_.each_with_prefix("", [&](term_id id) {
    if (keyword_facts_[id] == 0) gone.push_back(id);
  });
  if (gone.size() > keywords_.size() / 8) keywords_.remove(gone);
}

std::uint64_t field_columns::memory_bytes() const {
  std::uint64_t bytes = keywords_.memory_bytes() + keyword_facts_.capacity() * sizeof(std::uint32_t) +
                        columns_.capacity() * sizeof(column);
  for (auto& c : columns_)
    bytes += c.numbers.memory_bytes() + c.large_numbers.memory_bytes() + c.keywords.memory_bytes() +
             c.booleans.memory_bytes() + c.long_strings.memory_bytes();
  return bytes;
}

} // namespace troupe::search
