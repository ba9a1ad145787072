#include "search/text/field_counts.hpp"

#include <absl/container/flat_hash_map.h>

#include <algorithm>
#include <array>
#include <deque>
#include <functional>

namespace troupe::search {

namespace {

/// A hash table of counters that never stops for long to grow: beyond a small size it is many tables.
template <class Key>
class counters {
public:
  counters() = default;
  counters(counters&&) = default; // no copies: the tables point to the entries

  std::uint32_t& operator[](const Key& key) {
    auto& counter = place_of(key);
    if (counter == nullptr) counter = &entries_.emplace_back(key, 0).second;
    return *counter;
  }
  /// In the order in which the keys came.
  template <class Use>
  void each(Use use) const {
    for (const auto& [key, count] : entries_)
      use(key, count);
  }

private:
  static constexpr std::size_t first_max = 16'384;

  std::uint32_t*& place_of(const Key& key) {
    if (first_.size() < first_max) return first_[key];
    if (const auto found = first_.find(key); found != first_.end()) return found->second;
    return others_[(absl::Hash<Key>{}(key) >> 40) % others_.size()][key];
  }

  std::deque<std::pair<Key, std::uint32_t>> entries_;
  absl::flat_hash_map<Key, std::uint32_t*> first_;
  std::array<absl::flat_hash_map<Key, std::uint32_t*>, 64> others_;
};

/// What stands for a value in a hash table.
template <class T>
T hashable(T value) {
  return value;
}
std::pair<double, std::int16_t> hashable(json_number value) {
  return {value.nearest, value.beyond};
}
json_number large_number_of(const std::pair<double, std::int16_t>& key) {
  json_number number{key.first};
  number.beyond = key.second;
  return number;
}

template <class T>
auto count_values(const column_of<T>& column, const slot_table& table, const slot_set& among,
                  const slot_groups* groups) {
  using key = decltype(hashable(T{}));
  counters<key> counts;
  if (groups == nullptr) {
    each_among(column, table, among, 20, [&](slot_t, T v) { ++counts[hashable(v)]; });
    return counts;
  }
  counters<std::pair<key, std::uint32_t>> in_group;
  each_among(column, table, among, 60, [&](slot_t s, T v) {
    if (in_group[{hashable(v), groups->of(s)}]++ == 0) ++counts[hashable(v)];
  });
  return counts;
}

/// The `limit` most frequent values, in a heap with the last of them on top. Ties are in ascending order.
template <class Value>
class most_frequent {
public:
  most_frequent(std::size_t limit, const pace& pacing) : limit_(limit), pacing_(pacing) {}

  void offer(Value value, std::uint32_t count) {
    pacing_.spend(30);
    const ranked_value one{-std::int64_t{count}, value};
    if (heap_.size() == limit_) {
      if (limit_ == 0 || !(one < heap_.front())) return;
      std::ranges::pop_heap(heap_, std::less{});
      heap_.pop_back();
    }
    heap_.push_back(one);
    std::ranges::push_heap(heap_, std::less{});
  }
  template <class Show>
  void append_to(std::vector<facet_value>& out, facet_value::type tag, Show show) {
    std::ranges::sort_heap(heap_, std::less{});
    for (const auto& [minus_count, value] : heap_)
      out.push_back({show(value), static_cast<std::uint64_t>(-minus_count), tag});
  }

private:
  using ranked_value = std::pair<std::int64_t, Value>;
  std::size_t limit_;
  pace pacing_;
  std::vector<ranked_value> heap_;
};

} // namespace

slot_groups::slot_groups(const inverted_index& index, std::string_view field, const slot_set& among)
    : groups_(index.slots().end()) {
  const auto& table = index.slots();
  const auto group = [&]<class T>(const column_of<T>& column) {
    counters<decltype(hashable(T{}))> numbers;
    each_among(column, table, among, 30, [&](slot_t s, T v) {
      if (groups_[s] != 0) return;
      auto& number = numbers[hashable(v)];
      if (number == 0) number = ++count_;
      groups_[s] = number;
    });
  };
  if (const auto* c = index.columns().find(index.fields().find(field))) {
    group(c->numbers);
    group(c->large_numbers);
    group(c->booleans);
    group(c->keywords);
  }
  among.each([&](slot_t s) {
    table.pacing().spend(2);
    if (groups_[s] == 0) groups_[s] = ++count_;
  });
}

facet_counts count_facet(const inverted_index& index, std::string_view field, const slot_set& among,
                         std::size_t limit, const slot_groups* groups) {
  facet_counts out;
  const auto* c = index.columns().find(index.fields().find(field));
  if (c == nullptr) return out;
  const auto& table = index.slots();
  const auto counted = [&](const auto& column) { return count_values(column, table, among, groups); };

  most_frequent<json_number> numbers{limit, table.pacing()};
  const auto offer_number = [&](json_number v, std::uint32_t count) {
    numbers.offer(v, count);
    if (!out.range) out.range.emplace(v.nearest, v.nearest);
    *out.range = {std::min(out.range->first, v.nearest), std::max(out.range->second, v.nearest)};
  };
  counted(c->numbers).each(offer_number);
  counted(c->large_numbers).each([&](const auto& key, std::uint32_t count) {
    offer_number(large_number_of(key), count);
  });
  numbers.append_to(out.values, facet_value::type::number, [](json_number v) { return to_text(v); });

  most_frequent<bool> booleans{limit, table.pacing()};
  counted(c->booleans).each([&](std::uint8_t v, std::uint32_t count) { booleans.offer(v != 0, count); });
  booleans.append_to(out.values, facet_value::type::boolean,
                     [](bool v) { return std::string{v ? "true" : "false"}; });

  most_frequent<std::string_view> strings{limit, table.pacing()};
  counted(c->keywords).each([&](term_id v, std::uint32_t count) {
    strings.offer(index.columns().keyword(v), count);
  });
  strings.append_to(out.values, facet_value::type::string, [](std::string_view v) { return std::string{v}; });

  std::ranges::stable_sort(out.values, std::greater{}, &facet_value::count);
  if (out.values.size() > limit) out.values.resize(limit);
  return out;
}

} // namespace troupe::search
