#pragma once

// A set of slots.

#include "search/documents/bit_count.hpp"
#include "search/documents/number_set.hpp"
#include "search/documents/pace.hpp"
#include "search/text/slot_table.hpp"

#include <algorithm>

namespace troupe::search {

class slot_set : public number_set {
public:
  using number_set::number_set;

  /// Returns all live slots.
  static slot_set live_in(const slot_table& slots) {
    slot_set all(slots.end());
    const auto words = all.make_bitmap();
    for (std::size_t w = 0; w < words.size(); ++w)
      words[w] = slots.live_word(w);
    return all;
  }
  void keep_live(const slot_table& slots) {
    if (slots.documents() == slots.end()) return;
    if (is_list()) return erase_if([&](slot_t s) { return !slots.live(s); });
    const auto words = make_bitmap();
    for (std::size_t w = 0; w < words.size(); ++w)
      words[w] &= slots.live_word(w);
  }
};

/// The slots of those documents that the table has.
inline slot_set slots_of(const doc_set& docs, const slot_table& slots, pace pacing = {}) {
  slot_set set(slots.end());
  set.expect(docs.size());
  // The cache misses of a loop that does little else overlap.
  std::vector<slot_t> found;
  const auto insert_found = [&] {
    pacing.spend(5 * found.size());
    std::size_t kept = 0;
    for (const doc_id d : found)
      if (const auto s = slots.slot_of(d)) found[kept++] = *s;
    set.insert(std::span{found}.first(kept));
    found.clear();
  };
  docs.each([&](doc_id d) {
    found.push_back(d);
    if (found.size() == 1'024) insert_found();
  });
  insert_found();
  set.compact();
  return set;
}

/// Precondition: the slots are live.
inline doc_set documents_of(const slot_set& set, const slot_table& slots, pace pacing = {}) {
  doc_set docs(slots.documents());
  set.each([&](slot_t s) {
    pacing.spend(5);
    docs.insert(slots.doc(s));
  });
  return docs;
}

} // namespace troupe::search
