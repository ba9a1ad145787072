#include "search/text/columns/field_counts.hpp"

#include "command/limits.hpp"
#include "search/text/columns/counted_keys.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Counts the documents, or their groups, that have each value of a field.
class value_counts {
public:
  struct counted_value {
    std::uint32_t count = 0;
    std::uint32_t place = 0;                 ///< of the first index that has it
    term_id keyword = term_dictionary::none; ///< in that index, if the value is one
  };

  /// `may_repeat` says that several facts of one document may be added with the same key.
  value_counts(std::span<const counted_slots> all, pace pacing, bool may_repeat)
      : all_(all), pacing_(pacing), values_(pacing) {
    std::size_t slots = 0;
    for (const auto& one : all)
      first_owners_.push_back(static_cast<std::uint32_t>(std::exchange(slots, slots + one.among->places())));
    const auto* groups = all.front().groups;
    if (groups == nullptr && !may_repeat) return;
    seen_ = filled(groups != nullptr ? groups->count() + 1 : slots, 0, pacing);
    further_pairs_.emplace(pacing);
  }

  /// Counts each fact of a column of the index at this place as the value key_of(fact).
  template <class T, class KeyOf>
  void add(std::size_t place, const column_of<T>& column, KeyOf key_of) {
    const auto number_of_fact = [&](T v) {
      if constexpr (std::same_as<T, term_id>)
        return number_of(key_of(v), place, v);
      else
        return number_of(key_of(v), place);
    };
    const auto& table = all_[place].index->slots();
    if (further_pairs_)
      each_among(column, table, pacing_, *all_[place].among, 100,
                 [&](slot_t s, T v) { count_once(place, s, number_of_fact(v)); });
    else
      each_among(column, table, pacing_, *all_[place].among, 30,
                 [&](slot_t, T v) { ++counts_[number_of_fact(v)].count; });
  }

  void add(std::size_t place, slot_t s, counted_key key) {
    const auto number = number_of(key, place);
    if (further_pairs_) return count_once(place, s, number);
    ++counts_[number].count;
  }

  bool contains(counted_key key) { return values_.contains(key); }
  /// Returns the count of a value that was added, and 0 from the second call on.
  std::uint32_t take(counted_key key) { return std::exchange(counts_[values_.of(key)].count, 0); }

  /// Calls use(key, counted_value) for each different value.
  template <class Use>
  void each(Use use) const {
    for (std::uint32_t number = 0; number < values_.size(); ++number)
      use(values_.key(number), counts_[number]);
  }

private:
  std::uint32_t number_of(counted_key key, std::size_t place, term_id keyword = term_dictionary::none) {
    const auto number = values_.of(key);
    if (number == counts_.size()) counts_.push_back({0, static_cast<std::uint32_t>(place), keyword});
    return number;
  }

  void count_once(std::size_t place, slot_t s, std::uint32_t number) {
    const auto* groups = all_[place].groups;
    const auto owner =
        groups != nullptr ? groups->of(s)
                          : first_owners_[place] + static_cast<std::uint32_t>(all_[place].among->place_of(s));
    if (auto& bits = seen_[owner]; number < 32) {
      counts_[number].count += ~bits >> number & 1;
      bits |= 1U << number;
    } else if (const auto known = further_pairs_->size(); further_pairs_->of({owner, number}) == known) {
      ++counts_[number].count;
    }
  }

  std::span<const counted_slots> all_;
  pace pacing_;
  std::vector<std::uint32_t> first_owners_; ///< for each index, what makes its slots differ from all others
  key_numbers values_;
  std::vector<counted_value> counts_; ///< by the number of the value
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
    ranked_value one{-std::int64_t{count}, std::move(value)};
    if ((heap_.size() == limit_ && (limit_ == 0 || !(one < heap_.front()))) || !is_listed()) return;
    if (heap_.size() == limit_) {
      std::ranges::pop_heap(heap_, std::less{});
      heap_.pop_back();
    }
    heap_.push_back(std::move(one));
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

value_counts count_values(std::span<const counted_slots> all, pace pacing, counted_field& field) {
  value_counts counts{all, pacing, field.is_mixed()};
  const auto own_key = [](auto fact) { return key_of_fact(fact); };
  for (std::size_t place = 0; place < all.size(); ++place)
    if (const auto* c = field.column(place)) {
      counts.add(place, c->numbers, own_key);
      counts.add(place, c->large_numbers, own_key);
      counts.add(place, c->booleans, own_key);
    }
  const auto is_counted = [&](counted_key spelt) { return counts.contains(spelt); };
  for (std::size_t place = 0; place < all.size(); ++place)
    if (const auto* c = field.column(place)) {
      if (field.is_plain())
        counts.add(place, c->keywords, own_key);
      else
        counts.add(place, c->keywords, [&](term_id id) { return field.key_of(place, id, is_counted); });
      field.each_long_string(
          place, [&](slot_t s, counted_key key, const std::string& /*text*/) { counts.add(place, s, key); });
    }
  return counts;
}

/// Precondition: numbers and booleans are in their order, and in front of the strings.
void keep_most_frequent(std::vector<facet_value>& values, std::size_t limit) {
  std::ranges::stable_sort(values, [](const facet_value& a, const facet_value& b) {
    if (a.count != b.count) return a.count > b.count;
    return b.tag == facet_value::type::string && (a.tag != b.tag || a.value < b.value);
  });
  std::size_t kept = 0;
  for (std::size_t bytes = 0; kept < std::min(limit, values.size()); ++kept) {
    bytes += values[kept].value.size();
    if (bytes > limits::search_answer_bytes_max) break;
  }
  values.resize(kept);
}

} // namespace

facet_counts count_facet(std::span<const counted_slots> all, pace pacing, std::string_view name,
                         std::size_t limit) {
  counted_field field{all, pacing, name};
  auto counts = count_values(all, pacing, field);
  const auto is_listed = [&](std::size_t place, std::string_view text) {
    return !all[place].is_listed || all[place].is_listed(text);
  };
  facet_counts out;
  most_frequent<json_number> numbers{limit, pacing};
  most_frequent<bool> booleans{limit, pacing};
  most_frequent<keyword_text> keywords{limit, pacing};
  counts.each([&](counted_key key, const value_counts::counted_value& one) {
    if (one.keyword != term_dictionary::none) {
      const auto text = all[one.place].index->columns().keyword(one.keyword);
      keywords.offer(text, one.count, [&] { return is_listed(one.place, text.view()); });
    } else if (key.more == boolean_mark) {
      booleans.offer(key.bits != 0, one.count,
                     [&] { return is_listed(one.place, key.bits != 0 ? "true" : "false"); });
    } else if (key.more < boolean_mark) {
      const auto v = number_of_key(key);
      numbers.offer(v, one.count, [&] { return is_listed(one.place, to_text(v)); });
      if (!out.range) out.range.emplace(v, v);
      *out.range = {std::min(out.range->first, v), std::max(out.range->second, v)};
    }
  });
  // Long strings are read a second time, so that only those are in memory that may be listed.
  most_frequent<std::string> long_strings{limit, pacing};
  for (std::size_t place = 0; place < all.size(); ++place)
    if (field.column(place) != nullptr)
      field.each_long_string(place, [&](slot_t /*s*/, counted_key key, const std::string& text) {
        if (const auto count = counts.take(key); count > 0)
          long_strings.offer(text, count, [&] { return is_listed(place, text); });
      });

  using type = facet_value::type;
  numbers.append_to(out.values, type::number, [](json_number v) { return to_text(v); });
  booleans.append_to(out.values, type::boolean, [](bool v) { return std::string{v ? "true" : "false"}; });
  keywords.append_to(out.values, type::string, [](const keyword_text& v) { return std::string{v.view()}; });
  long_strings.append_to(out.values, type::string, std::identity{});
  keep_most_frequent(out.values, limit);
  return out;
}

} // namespace troupe::search
