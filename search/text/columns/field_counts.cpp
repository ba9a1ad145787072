#include "search/text/columns/field_counts.hpp"

#include <absl/hash/hash.h>

#include <algorithm>
#include <bit>
#include <functional>

namespace troupe::search {

namespace {

/// A value of any column, or a pair of two small numbers, as a hash table takes it.
struct counted_key {
  std::uint64_t bits = 0;
  std::uint32_t more = 0;

  friend bool operator==(const counted_key&, const counted_key&) = default;
};

// These values of counted_key::more tell the other facts from numbers, which use 16 bits of it.
constexpr std::uint32_t boolean_mark = 1 << 16;
constexpr std::uint32_t keyword_mark = 2 << 16;

counted_key key_of_fact(std::uint32_t keyword) {
  return {keyword, keyword_mark};
}
counted_key key_of_fact(std::uint8_t boolean) {
  return {boolean, boolean_mark};
}
counted_key key_of_fact(double number) {
  return {std::bit_cast<std::uint64_t>(number)};
}
counted_key key_of_fact(json_number number) {
  return {std::bit_cast<std::uint64_t>(number.nearest), static_cast<std::uint16_t>(number.beyond)};
}
json_number number_of_key(counted_key key) {
  json_number number{std::bit_cast<double>(key.bits)};
  number.beyond = static_cast<std::int16_t>(key.more);
  return number;
}

/// Returns the key of the number or boolean that a facet writes as this text, if there is one.
std::optional<counted_key> key_of_spelling(std::string_view text) {
  if (text == "true" || text == "false") return key_of_fact(static_cast<std::uint8_t>(text == "true"));
  const auto number = is_json_number(text) ? parse_json_number(text) : std::nullopt;
  return number && to_text(*number) == text ? std::optional{key_of_fact(*number)} : std::nullopt;
}

/// Returns a vector of `count` equal numbers. Many megabytes take a while, so it can be interrupted.
std::vector<std::uint32_t> filled(std::size_t count, std::uint32_t value, const pace& pacing) {
  constexpr std::size_t step = 1'024;
  std::vector<std::uint32_t> all;
  all.reserve(count);
  while (all.size() < count) {
    pacing.spend(2 * step);
    all.resize(std::min(count, all.size() + step), value);
  }
  return all;
}

/// Numbers keys from 0 in the order in which they come. A table of its own, with linear probing, because its
/// lookup is the inner loop of a facet, and because it can be interrupted while it grows.
class key_numbers {
public:
  explicit key_numbers(const pace& pacing) : pacing_(pacing) { grow(); }

  std::uint32_t of(counted_key key) {
    auto& number = cell_of(key);
    if (number != unused) [[likely]]
      return number;
    number = size();
    keys_.push_back(key);
    if (keys_.size() * 2 > cells_.size()) grow();
    return size() - 1;
  }
  bool contains(counted_key key) { return cell_of(key) != unused; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(keys_.size()); }
  counted_key key(std::uint32_t number) const { return keys_[number]; }

private:
  static constexpr std::uint32_t unused = UINT32_MAX;
  static constexpr std::size_t cells_min = 1'024;

  std::uint32_t& cell_of(counted_key key) {
    auto hash = (key.bits ^ seed_) * 0x9E3779B97F4A7C15U;
    hash = (hash ^ hash >> 32 ^ key.more) * 0xD6E8FEB86659FD93U;
    for (auto at = static_cast<std::size_t>(hash >> 32);; ++at)
      if (auto& number = cells_[at & (cells_.size() - 1)]; number == unused || keys_[number] == key)
        return number;
  }

  void grow() {
    const auto cells = std::max(cells_min, cells_.size() * 4);
    cells_ = filled(cells, unused, pacing_);
    auto old = std::exchange(keys_, {});
    keys_.reserve(cells / 2 + 1);
    for (const auto key : old) {
      pacing_.spend(40);
      cell_of(key) = size();
      keys_.push_back(key);
    }
  }

  pace pacing_;
  /// Differs between processes, so that nobody can store values that collide. It shows in no result.
  std::uint64_t seed_ = absl::Hash<int>{}(0);
  std::vector<std::uint32_t> cells_;
  std::vector<counted_key> keys_;
};

/// Returns the value if it is a whole number below `end`, and otherwise `end`.
std::uint32_t small_number(double number, std::uint32_t end) {
  if (!(number >= 0 && number < end)) return end;
  const auto whole = static_cast<std::uint32_t>(number);
  return key_of_fact(static_cast<double>(whole)) == key_of_fact(number) ? whole : end;
}
std::uint32_t small_number(std::uint32_t keyword, std::uint32_t end) {
  return std::min(keyword, end);
}
std::uint32_t small_number(std::uint8_t boolean, std::uint32_t end) {
  return std::min<std::uint32_t>(boolean, end);
}
std::uint32_t small_number(json_number /*large*/, std::uint32_t end) {
  return end;
}

/// Counts the documents, or their groups, that have each value of a field.
class value_counts {
public:
  /// `may_repeat` says that several facts of one document may be added with the same key.
  value_counts(const slot_table& table, pace pacing, const slot_set& among, const slot_groups* groups,
               bool may_repeat)
      : table_(table), pacing_(pacing), among_(among), groups_(groups), values_(pacing) {
    if (groups == nullptr && !may_repeat) return;
    seen_ = filled(groups != nullptr ? groups->count() + 1 : table.end(), 0, pacing);
    further_pairs_.emplace(pacing);
  }

  /// Counts each fact of the column as the value key_of(fact).
  template <class T, class KeyOf>
  void add(const column_of<T>& column, KeyOf key_of) {
    if (!further_pairs_)
      return each_among(column, table_, pacing_, among_, 30,
                        [&](slot_t, T v) { ++counts_[number_of(key_of(v))]; });
    each_among(column, table_, pacing_, among_, 100, [&](slot_t s, T v) {
      const auto number = number_of(key_of(v));
      const auto owner = groups_ != nullptr ? groups_->of(s) : s;
      if (auto& bits = seen_[owner]; number < 32) {
        counts_[number] += ~bits >> number & 1;
        bits |= 1U << number;
      } else if (const auto known = further_pairs_->size(); further_pairs_->of({owner, number}) == known) {
        ++counts_[number];
      }
    });
  }
  bool contains(counted_key key) { return values_.contains(key); }
  /// Calls use(key, count) for each different value.
  template <class Use>
  void each(Use use) const {
    for (std::uint32_t number = 0; number < values_.size(); ++number)
      use(values_.key(number), counts_[number]);
  }

private:
  std::uint32_t number_of(counted_key key) {
    const auto number = values_.of(key);
    if (number == counts_.size()) counts_.push_back(0);
    return number;
  }

  const slot_table& table_;
  pace pacing_;
  const slot_set& among_;
  const slot_groups* groups_;
  key_numbers values_;
  std::vector<std::uint32_t> counts_; ///< by the number of the value
  /// Most facets have few values. A bit tells whether a group or document has had one of the first 32.
  std::vector<std::uint32_t> seen_;
  std::optional<key_numbers> further_pairs_; ///< the same for other values; none if every fact counts
};

/// The `limit` most frequent values, in a heap with the last of them on top. Ties are in ascending order.
template <class Value>
class most_frequent {
public:
  most_frequent(std::size_t limit, const pace& pacing) : limit_(limit), pacing_(pacing) {}

  /// is_listed() is asked only if the value is frequent enough.
  template <class IsListed>
  void offer(Value value, std::uint32_t count, IsListed is_listed) {
    pacing_.spend(50);
    const ranked_value one{-std::int64_t{count}, value};
    if ((heap_.size() == limit_ && (limit_ == 0 || !(one < heap_.front()))) || !is_listed()) return;
    if (heap_.size() == limit_) {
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

slot_groups::slot_groups(const inverted_index& index, pace pacing, std::string_view field,
                         const slot_set& among)
    : groups_(filled(index.slots().end(), 0, pacing)) {
  const auto& table = index.slots();
  const auto members = static_cast<std::uint32_t>(among.count());
  auto without_value = members;
  // A document joins the group of its first value for which decides(slot, value) holds.
  const auto group = [&]<class T>(const column_of<T>& column, auto decides) {
    if (column.slots.empty()) return;
    // Ids and the numbers of keywords are mostly small, and an array is many times faster than a hash table.
    auto by_value = filled(members, 0, pacing);
    key_numbers other_values{pacing};
    each_among(column, table, pacing, among, 50, [&](slot_t s, T v) {
      if (groups_[s] != 0 || !decides(s, v)) return;
      --without_value;
      std::size_t at = small_number(v, members);
      if (at == members) at += other_values.of(key_of_fact(v));
      if (at == by_value.size()) by_value.push_back(0);
      auto& known = by_value[at];
      count_ += known == 0 ? 1 : 0;
      groups_[s] = known = known == 0 ? count_ : known;
    });
  };
  if (const auto c = index.columns().find(index.fields().find(field))) {
    const auto is_least_number = [&](slot_t s, json_number large) {
      pacing.spend(50);
      const auto others = c->numbers.of_slot(table, s);
      return others.empty() || large < json_number{others.front()};
    };
    const auto always = [](slot_t, auto) { return true; };
    group(c->large_numbers, is_least_number);
    group(c->numbers, always);
    group(c->booleans, always);
    group(c->keywords, always);
  }
  if (without_value == 0) return;
  among.each([&](slot_t s) {
    pacing.spend(2);
    if (groups_[s] == 0) groups_[s] = ++count_;
  });
}

facet_counts count_facet(const inverted_index& index, pace pacing, std::string_view field,
                         const slot_set& among, std::size_t limit, const slot_groups* groups,
                         const std::function<bool(std::string_view)>& is_listed) {
  facet_counts out;
  const auto c = index.columns().find(index.fields().find(field));
  if (c == nullptr) return out;
  const bool is_mixed =
      !c->keywords.slots.empty() &&
      !(c->numbers.slots.empty() && c->large_numbers.slots.empty() && c->booleans.slots.empty());
  value_counts counts{index.slots(), pacing, among, groups, is_mixed};
  const auto own_key = [](auto fact) { return key_of_fact(fact); };
  counts.add(c->numbers, own_key);
  counts.add(c->large_numbers, own_key);
  counts.add(c->booleans, own_key);
  if (is_mixed)
    counts.add(c->keywords, [&](term_id id) {
      pacing.spend(100);
      const auto spelt = key_of_spelling(index.columns().keyword(id).view());
      return spelt && counts.contains(*spelt) ? *spelt : key_of_fact(id);
    });
  else
    counts.add(c->keywords, own_key);

  most_frequent<json_number> numbers{limit, pacing};
  most_frequent<bool> booleans{limit, pacing};
  most_frequent<keyword_text> strings{limit, pacing};
  counts.each([&](counted_key key, std::uint32_t n) {
    if (key.more == keyword_mark) {
      const auto text = index.columns().keyword(static_cast<term_id>(key.bits));
      strings.offer(text, n, [&] { return !is_listed || is_listed(text.view()); });
    } else if (key.more == boolean_mark) {
      booleans.offer(key.bits != 0, n,
                     [&] { return !is_listed || is_listed(key.bits != 0 ? "true" : "false"); });
    } else {
      const auto v = number_of_key(key);
      numbers.offer(v, n, [&] { return !is_listed || is_listed(to_text(v)); });
      if (!out.range) out.range.emplace(v, v);
      *out.range = {std::min(out.range->first, v), std::max(out.range->second, v)};
    }
  });
  numbers.append_to(out.values, facet_value::type::number, [](json_number v) { return to_text(v); });
  booleans.append_to(out.values, facet_value::type::boolean,
                     [](bool v) { return std::string{v ? "true" : "false"}; });
  strings.append_to(out.values, facet_value::type::string,
                    [](const keyword_text& v) { return std::string{v.view()}; });

  std::ranges::stable_sort(out.values, std::greater{}, &facet_value::count);
  if (out.values.size() > limit) out.values.resize(limit);
  return out;
}

} // namespace troupe::search
