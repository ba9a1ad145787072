#pragma once

// Counts the documents, or their groups, that have each entry of a facet, and summarises their numbers. Only
// the sources of count_facet() include this header.

#include "search/text/columns/counted_keys.hpp"
#include "search/text/columns/entry_summaries.hpp"

namespace troupe::search {

/// Numbers the entries from 0, in the order in which they are added.
class value_counts {
public:
  struct counted_value {
    std::uint32_t count = 0;
    std::uint32_t place = 0;                 ///< of the first index that has it
    term_id keyword = term_dictionary::none; ///< in that index, if the value is one
  };

  /// `may_repeat` says that several facts of one document may be added with the same key.
  value_counts(std::span<const counted_slots> all, pace pacing, bool may_repeat,
               entry_summaries::options summarised);

  /// Counts each fact of a column of the index at this place as the entry key_of(fact).
  template <class T, class KeyOf>
  void add(std::size_t place, const column_of<T>& column, KeyOf key_of) {
    add_batches(place, column, [&](std::span<const T> values, std::span<counted_key> keys) {
      std::ranges::transform(values, keys.begin(), key_of);
    });
  }
  /// The same, where set_keys(facts, keys) gets many facts at once, so that its cache misses can overlap.
  template <class T, class SetKeys>
  void add_batches(std::size_t place, const column_of<T>& column, SetKeys set_keys) {
    std::array<counted_key, batch_facts> keys;
    std::array<term_id, batch_facts> no_keywords;
    no_keywords.fill(term_dictionary::none);
    each_batch_among(column, all_[place].index->slots(), pacing_, *all_[place].among,
                     [&](std::span<const slot_t> slots, std::span<const T> values) {
                       set_keys(values, std::span{keys}.first(values.size()));
                       if constexpr (std::same_as<T, term_id>)
                         count(place, slots, keys, values, column.repeats);
                       else
                         count(place, slots, keys, no_keywords, column.repeats);
                     });
    end_column(place);
  }
  /// Counts one fact. The slots must ascend until the next end_column().
  void add(std::size_t place, slot_t s, counted_key key) {
    const term_id none = term_dictionary::none;
    count(place, {&s, 1}, {&key, 1}, {&none, 1}, false);
  }
  void end_column(std::size_t place);

  std::uint32_t size() const { return values_.size(); }
  bool contains(counted_key key) { return values_.contains(key); }
  /// Returns the number of an entry that was added.
  std::uint32_t find(counted_key key) { return values_.of(key); }
  counted_key key(std::uint32_t number) const { return values_.key(number); }
  const counted_value& operator[](std::uint32_t number) const { return counts_[number]; }

  const entry_summaries& summaries() const { return summaries_; }

private:
  /// Counts a fact for each of the slots. With `repeats`, a document may have a key several times in a row.
  void count(std::size_t place, std::span<const slot_t> slots, std::span<const counted_key> keys,
             std::span<const term_id> keywords, bool repeats);
  void count_once(std::size_t place, slot_t s, std::uint32_t number);

  std::span<const counted_slots> all_;
  pace pacing_;
  bool may_repeat_;
  std::vector<std::uint32_t> first_owners_; ///< for each index, what makes its slots differ from all others
  key_numbers values_;
  std::vector<counted_value> counts_; ///< by the number of the entry
  /// Most facets have few values. A bit tells whether a group or document has had one of the first 32.
  std::vector<std::uint32_t> seen_;
  std::optional<key_numbers> further_pairs_; ///< the same for other values; none if every fact counts
  entry_member last_{UINT32_MAX, 0};         ///< that was counted in this column
  entry_summaries summaries_;
};

} // namespace troupe::search
