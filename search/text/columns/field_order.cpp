#include "search/text/columns/field_order.hpp"

#include "search/text/columns/ordered_walk.hpp"

#include <limits>

namespace troupe::search {

namespace {

using field_column = field_columns::column;

// Each of these returns what leading_slots::decide() does.

bool narrow_by_numbers(const slot_table& table, pace pacing, const field_column& c, bool descending,
                       slot_choice& choice) {
  leading_slots<json_number> leading{choice.wanted, descending};
  std::vector<std::pair<slot_t, json_number>> large;
  each_among(c.large_numbers, table, pacing, choice.undecided, 10,
             [&](slot_t s, json_number v) { large.emplace_back(s, v); });
  // Both columns in the order of their slots, so that the values of one document follow each other.
  auto next = large.begin();
  const auto offer_large = [&](slot_t until) {
    for (; next != large.end() && next->first <= until; ++next) {
      pacing.spend(10);
      leading.offer(next->first, next->second);
    }
  };
  each_chunk_among(c.numbers, table, pacing, choice.undecided, [&](std::size_t at, std::uint64_t bits) {
    constexpr auto infinity = std::numeric_limits<double>::infinity();
    // For a single fact, it would only bring the rest of the chunk into the cache.
    if (const auto* bound = leading.bound(); bound != nullptr && !std::has_single_bit(bits))
      bits &= descending ? bits_between(c.numbers.chunk(at), bound->nearest, infinity)
                         : bits_between(c.numbers.chunk(at), -infinity, bound->nearest);
    each_bit(at, bits, [&](std::size_t i) {
      pacing.spend(10);
      const auto s = table.from_stored(c.numbers.slots[i]);
      offer_large(s);
      leading.offer(s, json_number{c.numbers.values[i]});
    });
  });
  offer_large(table.end());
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
void compare_facts(const inverted_index& index, pace pacing, const field_column& c, const sort_key& key,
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
  each(c.numbers, number, 5, compare_number);
  each(c.large_numbers, number, 5, compare_number);
  each(c.booleans, boolean, 5, [&](slot_t s, std::uint8_t v) { compare_number(s, v != 0 ? 1.0 : 0.0); });
  each(c.keywords, string, alphabet != nullptr ? 400 : 60,
       [&](slot_t s, term_id v) { compare_text(s, index.columns().keyword(v).view()); });
  each(c.long_strings, string, 10, [&](slot_t s, auto /*value*/) {
    for (const auto& text : index.columns().long_strings_of(index.slots(), pacing, s, key.field))
      compare_text(s, text);
  });
}

} // namespace

slot_set remove_up_to(const inverted_index& index, pace pacing, const sort_key& key, const sort_value& bound,
                      slot_choice& choice, const collation* alphabet, order_requests* requests) {
  const auto f = index.fields().find(key.field);
  slot_set before(index.slots().end());
  slot_set equal(index.slots().end());
  if (const auto c = index.columns().find(f)) {
    if (alphabet == nullptr || c->keywords.slots.empty())
      keep_first_by_order(index, pacing, *f, key.descending, choice, requests, &bound);
    // Of several facts the first counts, so one before the bound decides.
    compare_facts(index, pacing, *c, key, bound, choice.undecided, alphabet,
                  [&](slot_t s, std::partial_ordering order) {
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
                     const collation* alphabet, order_requests* requests) {
  const auto f = index.fields().find(key.field);
  const auto c = index.columns().find(f);
  if (c == nullptr) return;
  if (alphabet == nullptr || c->keywords.slots.empty())
    keep_first_by_order(index, pacing, *f, key.descending, choice, requests);
  if (narrow_by_numbers(index.slots(), pacing, *c, key.descending, choice)) return;
  if (!narrow_by_booleans(index.slots(), pacing, *c, key.descending, choice))
    narrow_by_strings(index, pacing, *c, key, choice, alphabet);
}

sort_value sort_value_of(const inverted_index& index, pace pacing, const sort_key& key, slot_t s,
                         const collation* alphabet) {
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
    offer(alphabet != nullptr ? sort_value{sort_value::kind::string, {}, alphabet->key_of(text)}
                              : value_of_string(text));
  };
  for (const auto v : c->keywords.of_slot(table, s))
    offer_string(index.columns().keyword(v).view());
  if (!c->long_strings.of_slot(table, s).empty())
    std::ranges::for_each(index.columns().long_strings_of(table, pacing, s, key.field), offer_string);
  return first;
}

} // namespace troupe::search
