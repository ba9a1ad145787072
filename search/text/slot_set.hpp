#pragma once

// A set of slots as a bitmap.

#include "search/documents/bit_count.hpp"
#include "search/documents/pace.hpp"
#include "search/text/slot_table.hpp"

#include <algorithm>
#include <bit>
#include <vector>

namespace troupe::search {

class slot_set {
public:
  /// For slots below `end`.
  explicit slot_set(slot_t end) : words_((std::size_t{end} + 63) / 64) {}

  void insert(slot_t s) { words_[s / 64] |= std::uint64_t{1} << s % 64; }
  void erase(slot_t s) { words_[s / 64] &= ~(std::uint64_t{1} << s % 64); }
  /// Makes room for slots below `end`, which is no smaller than before.
  void grow(slot_t end) { words_.resize((std::size_t{end} + 63) / 64); }
  bool contains(slot_t s) const { return s / 64 < words_.size() && (words_[s / 64] >> s % 64 & 1) != 0; }
  void set_word(std::size_t w, std::uint64_t bits) { words_[w] = bits; }
  std::uint64_t word(std::size_t w) const { return words_[w]; }
  std::size_t words() const { return words_.size(); }
  /// Larger than each slot that has a place in the set.
  slot_t end() const { return static_cast<slot_t>(words_.size() * 64); }
  /// Precondition: the other set is for the same slots, or empty.
  void unite(const slot_set& other) {
    for (std::size_t w = 0; w < other.words_.size(); ++w)
      words_[w] |= other.words_[w];
  }
  void intersect(const slot_set& other) {
    for (std::size_t w = 0; w < words_.size(); ++w)
      words_[w] &= other.words_[w];
  }

  void subtract(const slot_set& other) {
    for (std::size_t w = 0; w < words_.size(); ++w)
      words_[w] &= ~other.words_[w];
  }
  void keep_live(const slot_table& slots) {
    if (slots.documents() == slots.end()) return;
    for (std::size_t w = 0; w < words_.size(); ++w)
      words_[w] &= slots.live_word(w);
  }
  void clear() { std::ranges::fill(words_, 0); }

  /// Bit i says whether `first` + i is a member. Precondition: all 64 have a place in the set.
  std::uint64_t window(slot_t first) const {
    const auto low = words_[first / 64] >> first % 64;
    return first % 64 == 0 ? low : low | words_[first / 64 + 1] << (64 - first % 64);
  }
  /// Inserts the members of such a window.
  void insert_window(slot_t first, std::uint64_t bits) {
    words_[first / 64] |= bits << first % 64;
    if (first % 64 != 0) words_[first / 64 + 1] |= bits >> (64 - first % 64);
  }
  /// Calls use(slot) in ascending order. It may erase that slot.
  template <class Use>
  void each(Use use) const {
    for (std::size_t w = 0; w < words_.size(); ++w)
      for (auto bits = words_[w]; bits != 0; bits &= bits - 1)
        use(static_cast<slot_t>(w * 64 + static_cast<std::size_t>(std::countr_zero(bits))));
  }

  std::uint64_t count() const {
    std::uint64_t n = 0;
    for (auto w : words_)
      n += bit_count(w);
    return n;
  }
  /// The first member at or after s, or UINT32_MAX.
  slot_t next(slot_t s) const {
    std::size_t w = s / 64;
    if (w >= words_.size()) return UINT32_MAX;
    auto word = words_[w] & ~std::uint64_t{0} << s % 64;
    while (word == 0)
      if (++w == words_.size())
        return UINT32_MAX;
      else
        word = words_[w];
    return static_cast<slot_t>(w * 64 + static_cast<std::size_t>(std::countr_zero(word)));
  }

private:
  std::vector<std::uint64_t> words_;
};

/// The slots of those documents that the table has.
inline slot_set slots_of(const doc_set& docs, const slot_table& slots, pace pacing = {}) {
  slot_set set(slots.end());
  docs.each([&](doc_id d) {
    pacing.spend(5);
    if (const auto s = slots.slot_of(d)) set.insert(*s);
  });
  return set;
}

/// Precondition: the slots are live.
inline doc_set documents_of(const slot_set& set, const slot_table& slots, pace pacing = {}) {
  doc_set docs;
  set.each([&](slot_t s) {
    pacing.spend(5);
    docs.insert(slots.doc(s));
  });
  return docs;
}

} // namespace troupe::search
