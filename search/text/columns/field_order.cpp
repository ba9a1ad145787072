#include "search/text/columns/field_order.hpp"

#include "search/documents/scalars.hpp"
#include "search/text/columns/number_columns.hpp"
#include "search/text/columns/ordered_walk.hpp"

#include <limits>

namespace troupe::search {

namespace {

using field_column = field_columns::column;

// Each of these returns what leading_slots::decide() does.

bool narrow_by_numbers(const slot_table& table, pace pacing, const number_columns& all, bool descending,
                       slot_choice& choice) {
  leading_slots<json_number> leading{choice.wanted, descending};
  const bool has_more_numerals =
      all.numerals && all.numerals->numbers.slots.size() > all.stored->numbers.slots.size();
  const auto& largest = has_more_numerals ? all.numerals->numbers : all.stored->numbers;
  // All columns in the order of their slots, so that the values of one document follow each other.
  std::vector<std::pair<slot_t, json_number>> others;
  all.each([&](const auto& numbers) {
    if (&numbers.slots == &largest.slots) return;
    const auto before = std::ssize(others);
    each_among(numbers, table, pacing, choice.undecided, 10,
               [&](slot_t s, json_number v) { others.emplace_back(s, v); });
    std::ranges::inplace_merge(others, others.begin() + before, {},
                               [](const auto& one) { return one.first; });
  });
  auto next = others.begin();
  const auto offer_others = [&](slot_t until) {
    for (; next != others.end() && next->first <= until; ++next) {
      pacing.spend(10);
      leading.offer(next->first, next->second);
    }
  };
  each_chunk_among(largest, table, pacing, choice.undecided, [&](std::size_t at, std::uint64_t bits) {
    constexpr auto infinity = std::numeric_limits<double>::infinity();
    // For a single fact, it would only bring the rest of the chunk into the cache.
    if (const auto* bound = leading.bound(); bound != nullptr && !std::has_single_bit(bits))
      bits &= descending ? bits_between(largest.chunk(at), bound->nearest, infinity)
                         : bits_between(largest.chunk(at), -infinity, bound->nearest);
    each_bit(at, bits, [&](std::size_t i) {
      pacing.spend(10);
      const auto s = table.from_stored(largest.slots[i]);
      offer_others(s);
      leading.offer(s, json_number{largest.values[i]});
    });
  });
  offer_others(table.end());
  return leading.decide(choice);
}

bool narrow_by_booleans(const slot_table& table, pace pacing, const field_column& c, bool descending,
                        slot_choice& choice) {
  leading_slots<std::uint8_t> leading{choice.wanted, descending};
  each_among(c.booleans, table, pacing, choice.undecided, 5,
             [&](slot_t s, std::uint8_t v) { leading.offer(s, v); });
  return leading.decide(choice);
}

bool narrow_by_strings(const inverted_index& index, pace pacing, const field_column& c, const sort_key& key,
                       slot_choice& choice, const collation* alphabet) {
  leading_slots<std::string> leading{choice.wanted, key.descending};
  std::string scratch;
  const auto offer = [&](slot_t s, std::string_view text) {
    if (alphabet == nullptr) return leading.offer(s, sortable_text(text, scratch));
    pacing.spend(100);
    if (leading.bound() == nullptr || alphabet->may_reach(text, *leading.bound(), key.descending))
      leading.offer(s, alphabet->key_of(text));
  };
  std::vector<slot_t> with_long;
  each_among(c.long_strings, index.slots(), pacing, choice.undecided, 10,
             [&](slot_t s, auto) { with_long.push_back(s); });
  // Both columns in the order of their slots, so that the values of one document follow each other.
  auto next = with_long.begin();
  const auto offer_long = [&](slot_t until) {
    for (; next != with_long.end() && *next <= until; ++next)
      for (const auto& text : index.columns().long_strings_of(index.slots(), pacing, *next, key.field))
        offer(*next, text);
  };
  // Keywords are scattered in memory. A short loop over several lets their cache misses overlap.
  constexpr std::size_t fetched_together = 32;
  std::vector<std::pair<slot_t, term_id>> batch;
  const auto offer_batch = [&] {
    for (const auto& fact : batch)
      __builtin_prefetch(index.columns().keyword(fact.second).view().data());
    for (const auto& [s, v] : batch) {
      offer_long(s);
      offer(s, index.columns().keyword(v).view());
    }
    batch.clear();
  };
  each_among(c.keywords, index.slots(), pacing, choice.undecided, 60, [&](slot_t s, term_id v) {
    batch.emplace_back(s, v);
    if (batch.size() == fetched_together) offer_batch();
  });
  offer_batch();
  offer_long(index.slots().end());
  return leading.decide(choice);
}

/// Calls use(slot, order) for the facts of these slots, unless their type comes after that of the bound.
/// `order` is `less` for a fact that comes before the bound.
template <class Use>
void compare_facts(const inverted_index& index, pace pacing, const number_columns& all, const sort_key& key,
                   const sort_value& bound, const slot_set& among, const collation* alphabet, Use use) {
  using enum sort_value::kind;
  const auto each = [&](const auto& facts, sort_value::kind tag, std::size_t work, auto compare_fact) {
    if (tag > bound.tag) return;
    each_among(facts, index.slots(), pacing, among, work, [&](slot_t s, auto fact) {
      if (tag < bound.tag) return use(s, std::partial_ordering::less);
      compare_fact(s, fact);
    });
  };
  const auto note = [&](slot_t s, const auto& value, const auto& other) {
    use(s, key.descending ? other <=> value : value <=> other);
  };
  const auto compare_number = [&](slot_t s, json_number v) { note(s, v, bound.number); };
  std::string scratch;
  const auto compare_text = [&](slot_t s, std::string_view text) {
    if (alphabet != nullptr) return note(s, alphabet->key_of(text), bound.text);
    note(s, sortable_text(text, scratch), std::string_view{bound.text});
  };
  const auto& c = *all.stored;
  all.each([&](const auto& numbers) { each(numbers, number, 5, compare_number); });
  each(c.booleans, boolean, 5, [&](slot_t s, std::uint8_t v) { compare_number(s, v != 0 ? 1.0 : 0.0); });
  each(c.keywords, string, alphabet != nullptr ? 400 : 60,
       [&](slot_t s, term_id v) { compare_text(s, index.columns().keyword(v).view()); });
  each(c.long_strings, string, 10, [&](slot_t s, auto /*value*/) {
    for (const auto& text : index.columns().long_strings_of(index.slots(), pacing, s, key.field))
      compare_text(s, text);
  });
}

/// Does what keep_first_by_order() does, where one ordered index has the order of the sort.
void keep_first_if_ordered(const inverted_index& index, pace pacing, const number_columns& all,
                           const sort_key& key, string_order strings, slot_choice& choice,
                           order_requests* requests, const sort_value* after = nullptr) {
  const auto& c = *all.stored;
  if (all.numerals ? !c.numbers.slots.empty() || !c.large_numbers.slots.empty()
                   : strings.alphabet != nullptr && !c.keywords.slots.empty())
    return;
  const auto f =
      all.numerals ? index.fields().find(numerals_field(key.field)) : index.fields().find(key.field);
  keep_first_by_order(index, pacing, f.value(), key.descending, choice, requests, after);
}

} // namespace

slot_set remove_up_to(const inverted_index& index, pace pacing, const sort_key& key, const sort_value& bound,
                      slot_choice& choice, string_order strings, order_requests* requests) {
  const number_columns all{index, key.field, strings.numerals_are_numbers};
  slot_set before(index.slots().end());
  slot_set equal(index.slots().end());
  if (all.stored) {
    keep_first_if_ordered(index, pacing, all, key, strings, choice, requests, &bound);
    const bool may_be_rounded =
        bound.tag == sort_value::kind::number && (all.has_rounded_numerals() || !bound.text.empty());
    // Of several facts the first counts, so one before the bound decides.
    compare_facts(index, pacing, all, key, bound, choice.undecided, strings.alphabet,
                  [&](slot_t s, std::partial_ordering order) {
                    if (std::is_eq(order) && may_be_rounded)
                      order = compare(sort_value_of(index, pacing, key, s, strings), bound, key.descending);
                    if (!std::is_gt(order)) (std::is_eq(order) ? equal : before).insert(s);
                  });
  }
  if (bound.tag == sort_value::kind::none) equal = choice.undecided;
  choice.undecided.subtract(before);
  choice.undecided.subtract(equal);
  equal.subtract(before);
  return equal;
}

void narrow_by_field(const inverted_index& index, pace pacing, const sort_key& key, slot_choice& choice,
                     string_order strings, order_requests* requests) {
  const number_columns all{index, key.field, strings.numerals_are_numbers};
  if (!all.stored) return;
  keep_first_if_ordered(index, pacing, all, key, strings, choice, requests);
  if (!narrow_by_numbers(index.slots(), pacing, all, key.descending, choice)) {
    if (!narrow_by_booleans(index.slots(), pacing, *all.stored, key.descending, choice))
      narrow_by_strings(index, pacing, *all.stored, key, choice, strings.alphabet);
  } else if (all.has_rounded_numerals()) {
    leading_slots<std::string> leading{choice.wanted, key.descending};
    choice.undecided.each(
        [&](slot_t s) { leading.offer(s, sort_value_of(index, pacing, key, s, strings).text); });
    leading.decide(choice);
  }
}

sort_value sort_value_of(const inverted_index& index, pace pacing, const sort_key& key, slot_t s,
                         string_order strings) {
  sort_value first;
  const auto c = index.columns().find(index.fields().find(key.field));
  if (c == nullptr) return first;
  const auto& table = index.slots();
  const auto offer = [&](sort_value value) {
    pacing.spend(300);
    if (std::is_lt(compare(value, first, key.descending))) first = std::move(value);
  };
  for (const auto v : c->numbers.of_slot(table, s))
    offer({sort_value::kind::number, v});
  for (const auto v : c->large_numbers.of_slot(table, s))
    offer({sort_value::kind::number, v});
  for (const auto v : c->booleans.of_slot(table, s))
    offer({sort_value::kind::boolean, v != 0 ? 1.0 : 0.0});
  const auto offer_string = [&](std::string_view text) {
    if (const auto number = strings.numerals_are_numbers && text.size() <= keyword_bytes_max
                                ? number_of_string(text)
                                : std::nullopt)
      return offer({sort_value::kind::number, *number, rounded_digits(text)});
    offer(strings.alphabet != nullptr
              ? sort_value{sort_value::kind::string, {}, strings.alphabet->key_of(text)}
              : value_of_string(text));
  };
  for (const auto v : c->keywords.of_slot(table, s))
    offer_string(index.columns().keyword(v).view());
  if (!c->long_strings.of_slot(table, s).empty())
    std::ranges::for_each(index.columns().long_strings_of(table, pacing, s, key.field), offer_string);
  return first;
}

} // namespace troupe::search
