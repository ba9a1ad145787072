#include "search/text/columns/field_order.hpp"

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
    if (const auto* bound = leading.bound())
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

bool narrow_by_strings(const inverted_index& index, pace pacing, const field_column& c, bool descending,
                       slot_choice& choice, const collation* alphabet) {
  leading_slots<std::string> leading{choice.wanted, descending};
  std::string scratch;
  each_among(c.keywords, index.slots(), pacing, choice.undecided, 60, [&](slot_t s, term_id v) {
    const auto keyword = index.columns().keyword(v);
    const auto text = keyword.view();
    if (alphabet == nullptr) return leading.offer(s, sortable_text(text, scratch));
    pacing.spend(100);
    if (leading.bound() == nullptr || alphabet->may_reach(text, *leading.bound(), descending))
      leading.offer(s, alphabet->key_of(text));
  });
  return leading.decide(choice);
}

} // namespace

void narrow_by_field(const inverted_index& index, pace pacing, const sort_key& key, slot_choice& choice,
                     const collation* alphabet) {
  const auto c = index.columns().find(index.fields().find(key.field));
  if (c == nullptr || narrow_by_numbers(index.slots(), pacing, *c, key.descending, choice)) return;
  if (!narrow_by_booleans(index.slots(), pacing, *c, key.descending, choice))
    narrow_by_strings(index, pacing, *c, key.descending, choice, alphabet);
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
  for (const auto v : c->keywords.of_slot(table, s)) {
    const auto keyword = index.columns().keyword(v);
    const auto text = keyword.view();
    offer(alphabet != nullptr ? sort_value{sort_value::kind::string, {}, alphabet->key_of(text)}
                              : value_of_string(text));
  }
  return first;
}

} // namespace troupe::search
