#include "search/text/postings/term_unions.hpp"

#include "search/text/inverted_index.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Reading the words of one document takes as long as reading so many postings.
constexpr std::size_t postings_per_document = 32;

} // namespace

term_unions::kept term_unions::take(const inverted_index& index, const std::string& name,
                                    const slot_set& terms) {
  const auto found = std::ranges::find(kept_, name, &kept::name);
  if (found == kept_.end()) return {name};
  auto one = std::move(*found);
  kept_.erase(found);
  const auto& table = index.slots();
  if (table.renumberings() != one.renumberings ||
      table.end() - one.end > one.postings / postings_per_document)
    return {name};
  // The documents of a term that is no longer wanted cannot be told from the others.
  one.terms.grow(terms.end());
  auto unwanted = one.terms;
  unwanted.subtract(terms);
  bool has_others = false;
  unwanted.each([&](term_number t) { has_others = has_others || index.postings(t).live() > 0; });
  if (has_others) return {name};
  return one;
}

void term_unions::keep(kept one) {
  std::erase_if(kept_, [&](const kept& other) { return other.name == one.name; });
  kept_.push_back(std::move(one));
  if (kept_.size() > kept_max) kept_.erase(std::ranges::min_element(kept_, {}, &kept::postings));
}

slot_set term_unions::of(const inverted_index& index, pace pacing, const std::string& name,
                         std::span<const std::uint32_t> terms) {
  const auto& table = index.slots();
  slot_set wanted(index.term_limit());
  for (const auto t : terms)
    wanted.insert(t);
  pacing.spend(terms.size() * 2);
  auto one = take(index, name, wanted);
  const bool is_new = one.terms.end() == 0;
  one.terms.grow(wanted.end());
  one.slots.grow(table.end());
  for (auto s = is_new ? table.end() : one.end; s < table.end(); ++s) {
    pacing.spend(200);
    if (table.live(s))
      index.each_term(s, [&](term_number t) {
        if (wanted.contains(t)) one.slots.insert(s);
      });
  }
  auto further = wanted;
  further.subtract(one.terms);
  further.each([&](term_number t) {
    index.postings(t).insert_slots(table, pacing, one.slots);
    one.postings += index.postings(t).live();
  });
  one.slots.keep_live(table);
  one.terms = std::move(wanted);
  one.end = table.end();
  one.renumberings = table.renumberings();
  auto slots = one.slots;
  keep(std::move(one));
  return slots;
}

std::uint64_t term_unions::memory_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& one : kept_)
    bytes += one.terms.memory_bytes() + one.slots.memory_bytes();
  return bytes;
}

} // namespace troupe::search
