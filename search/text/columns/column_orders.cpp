#include "search/text/columns/column_orders.hpp"

#include "search/documents/scalars.hpp"
#include "search/documents/times.hpp"
#include "search/text/columns/field_columns.hpp"

namespace troupe::search {

namespace {

const fact_slots& slots_of_facts(const field_columns::column& c, order_name::type of) {
  if (of == order_name::type::keywords) return c.keywords.slots;
  return of == order_name::type::numbers ? c.numbers.slots : c.large_numbers.slots;
}

value_order::key order_key(const field_columns& columns, const field_columns::column& c,
                           const order_name& name, std::size_t at) {
  if (name.of == order_name::type::keywords) {
    if (!name.by_time) return c.keywords.values[at];
    const auto time = time_of_string(columns.keyword(c.keywords.values[at]).view());
    return time ? value_order::key_of_time(static_cast<double>(*time)) : 0;
  }
  const auto number =
      name.of == order_name::type::numbers ? c.numbers.values[at] : c.large_numbers.values[at].nearest;
  return name.by_time ? value_order::key_of_time(microseconds_of(number))
                      : value_order::key_of_number(number);
}

} // namespace

const value_order* column_orders::find(const order_name& name) const {
  const auto found = orders_.find(name);
  return found == orders_.end() ? nullptr : &found->second;
}

bool column_orders::advance(const field_columns& columns, std::size_t work) {
  for (auto& [name, order] : orders_) {
    const auto c = columns.find(name.field);
    if (!c) continue;
    // Each search reads the facts that are not covered, and strings of times are slow to read.
    const bool parses = name.by_time && name.of == order_name::type::keywords;
    const auto run_min = 1 + columns.source().ordered_facts_min / (parses ? 512 : 32);
    const auto key_of = [&, &of = name](std::size_t at) { return order_key(columns, *c, of, at); };
    if (order.advance(slots_of_facts(*c, name.of).size(), run_min, parses ? 1 + work / 4 : work, key_of))
      return true;
  }
  return false;
}

void column_orders::keep_live(const field_columns& columns, field_number f, const slot_table& slots) {
  for (auto at = orders_.lower_bound({f}); at != orders_.end() && at->first.field == f;) {
    if (const auto c = columns.find(f)) {
      const auto& facts = slots_of_facts(*c, at->first.of);
      std::vector<std::uint64_t> kept(facts.size() / 64 + 1);
      for (std::size_t i = 0; i < at->second.covered(); ++i)
        kept[i / 64] |= std::uint64_t{slots.live(slots.from_stored(facts[i]))} << i % 64;
      at->second.keep(kept);
    }
    // If it is still needed, a search requests it again.
    at = at->second.covered() <= columns.source().ordered_facts_min / 4 ? orders_.erase(at) : std::next(at);
  }
}

std::uint64_t column_orders::memory_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& one : orders_)
    bytes += one.second.memory_bytes();
  return bytes;
}

} // namespace troupe::search
