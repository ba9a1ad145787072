// The part of field_columns that keeps the facts of each field, packed or in columns.

#include "search/text/columns/field_columns.hpp"

#include <bit>

namespace troupe::search {

namespace {

packed_fact pack(slot_t stored, double v) {
  return {stored, packed_fact::type::number, std::bit_cast<std::uint64_t>(v)};
}
packed_fact pack(slot_t stored, json_number v) {
  return {stored, packed_fact::type::large_number, std::bit_cast<std::uint64_t>(v.nearest), v.beyond};
}
packed_fact pack(slot_t stored, term_id v) {
  return {stored, packed_fact::type::keyword, v};
}
packed_fact pack(slot_t stored, std::uint8_t v) {
  return {stored, packed_fact::type::boolean, v};
}
packed_fact pack(slot_t stored, field_columns::no_value) {
  return {stored, packed_fact::type::long_string};
}

field_columns::column unpack(const packed_facts& facts) {
  field_columns::column c;
  facts.each([&](const packed_fact& fact) { c.add(fact); });
  return c;
}

} // namespace

void field_columns::column::add(const packed_fact& fact) {
  switch (fact.tag) {
  case packed_fact::type::number:
    units.add(std::bit_cast<double>(fact.bits));
    return numbers.add(fact.stored, std::bit_cast<double>(fact.bits));
  case packed_fact::type::large_number: {
    json_number v{std::bit_cast<double>(fact.bits)};
    v.beyond = fact.beyond;
    units.add(v.nearest);
    return large_numbers.add(fact.stored, v);
  }
  case packed_fact::type::keyword: return keywords.add(fact.stored, static_cast<term_id>(fact.bits));
  case packed_fact::type::boolean: return booleans.add(fact.stored, static_cast<std::uint8_t>(fact.bits));
  case packed_fact::type::long_string: return long_strings.add(fact.stored, {});
  }
}

bool field_columns::column::may_repeat() const {
  int facts = 0;
  each([&](const auto& one) { facts += one.repeats ? 2 : one.slots.empty() ? 0 : 1; });
  return facts > 1;
}

std::size_t field_columns::column::size() const {
  std::size_t facts = 0;
  each([&](const auto& one) { facts += one.slots.size(); });
  return facts;
}

std::uint64_t field_columns::column::memory_bytes() const {
  std::uint64_t bytes = sizeof *this;
  each([&](const auto& one) { bytes += one.memory_bytes(); });
  return bytes;
}

field_columns::column* field_columns::unpacked(field_number f) const {
  if (packed_[f].bytes() > 0) return nullptr;
  const auto found = unpacked_.find(f);
  return found == unpacked_.end() ? nullptr : found->second.get();
}

std::shared_ptr<const field_columns::column> field_columns::find(std::optional<field_number> f) const {
  if (!f || *f >= limit()) return nullptr;
  if (packed_[*f].bytes() > 0) return std::make_shared<column>(unpack(packed_[*f]));
  return {std::shared_ptr<void>{}, unpacked(*f)}; // without an owner
}

field_columns::column field_columns::take(field_number f) {
  if (const auto node = unpacked_.extract(f)) {
    fact_bytes_ -= node.mapped()->memory_bytes();
    return std::move(*node.mapped());
  }
  fact_bytes_ -= packed_[f].heap_bytes();
  return unpack(std::exchange(packed_[f], {}));
}

void field_columns::store(field_number f, column facts) {
  packed_facts packed;
  facts.each([&](const auto& one) {
    for (std::size_t i = 0; i < one.values.size() && packed.bytes() <= packed_bytes_max; ++i)
      packed.add(pack(one.slots[i], one.values[i]));
  });
  if (packed.bytes() <= packed_bytes_max) {
    fact_bytes_ += packed.heap_bytes();
    packed_[f] = std::move(packed);
  } else {
    facts.units = {};
    for (const auto v : facts.numbers.values)
      facts.units.add(v);
    for (const auto v : facts.large_numbers.values)
      facts.units.add(v.nearest);
    fact_bytes_ += facts.memory_bytes();
    unpacked_.emplace(f, std::make_unique<column>(std::move(facts)));
  }
}

void field_columns::append(field_number f, const packed_fact& fact) {
  packed_.grow_to(f + std::size_t{1});
  if (auto* c = unpacked(f)) {
    fact_bytes_ -= c->memory_bytes();
    c->add(fact);
    fact_bytes_ += c->memory_bytes();
    return;
  }
  auto& few = packed_[f];
  fact_bytes_ -= few.heap_bytes();
  few.add(fact);
  fact_bytes_ += few.heap_bytes();
  if (few.bytes() > packed_bytes_max) store(f, take(f));
}

void field_columns::add(const slot_table& slots, slot_t s, field_number f, const field_fact& fact,
                        const blob& value, const blob& replaced) {
  const auto stored = slots.to_stored(s);
  switch (fact.tag) {
  case field_fact::type::number:
    // Store -0 as 0 so that both count as one value. NaN compares with nothing and is left out.
    if (fact.number != fact.number) return;
    if (fact.number.beyond != 0) return append(f, pack(stored, fact.number));
    return append(f, pack(stored, fact.number == 0 ? 0.0 : fact.number.nearest));
  case field_fact::type::boolean: return append(f, pack(stored, static_cast<std::uint8_t>(fact.number != 0)));
  case field_fact::type::long_string: return append(f, pack(stored, no_value{}));
  case field_fact::type::keyword:
    const auto text = std::string_view(fact.keyword).substr(0, keyword_bytes_max);
    return append(f, pack(stored, keywords_.acquire(text, value, replaced)));
  }
}

void field_columns::copy(const slot_table& slots, field_number f, slot_t from, slot_t to) {
  const auto c = find(f);
  if (!c) return;
  std::vector<packed_fact> copies;
  c->each([&](const auto& one) {
    for (const auto v : one.of_slot(slots, from))
      copies.push_back(pack(slots.to_stored(to), v));
  });
  for (const auto& fact : copies) {
    if (fact.tag == packed_fact::type::keyword) keywords_.acquire(static_cast<term_id>(fact.bits));
    append(f, fact);
  }
}

slot_t field_columns::slot_of(const keyword_in_value& keyword) const {
  return find(keyword.field)->keywords.slots[keyword.fact];
}

term_id field_columns::replace(const keyword_in_value& keyword, term_id id) {
  if (auto* c = unpacked(keyword.field)) return std::exchange(c->keywords.values[keyword.fact], id);
  auto c = take(keyword.field);
  const auto former = std::exchange(c.keywords.values[keyword.fact], id);
  store(keyword.field, std::move(c));
  return former;
}

std::uint64_t field_columns::memory_bytes() const {
  return keywords_.memory_bytes() + orders_.memory_bytes() + packed_.memory_bytes() + fact_bytes_ +
         capacity_bytes(in_values_) + unpacked_.capacity() * (sizeof(decltype(unpacked_)::value_type) + 1);
}

} // namespace troupe::search
