#pragma once

// Finds documents by a whole text: those with a title, name or value that consists of certain terms and
// nothing else.

#include "base/ascii.hpp"
#include "base/fingerprint.hpp"
#include "search/documents/number_set.hpp"
#include "search/documents/pace.hpp"
#include "search/text/ascending_numbers.hpp"
#include "search/text/slot_table.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace troupe::search {

/// For each text a hash of its terms, and the slot of the document: about seven bytes, and one or two for a
/// text that many documents have. Different terms have the same hash once in four billion cases; a search
/// that uses this for ranking then ranks one document too high.
class short_texts {
public:
  using text = std::uint64_t; ///< the hash in the upper half, the stored slot number in the lower

  /// Longer texts are not found.
  static constexpr std::size_t words_max = 8;
  /// Of one document; further ones are not found.
  static constexpr std::size_t texts_max = 64;

  /// Of its bytes. Its number depends on all documents, and equal hashes would show that number to a caller
  /// who may read only some.
  static std::uint32_t hash_of_term(std::string_view term) {
    fingerprint print;
    print.bytes(term);
    return static_cast<std::uint32_t>(print.value());
  }
  /// Adds hash_of_term() to the hash of the terms before it, which begins with 0.
  static std::uint64_t add_term(std::uint64_t hash, std::uint32_t term) {
    hash = (hash ^ (term + 1U)) * 0x9E3779B97F4A7C15U;
    return hash ^ hash >> 32;
  }

  /// A text that is one such term has another hash than the JSON number, so that it can rank higher.
  static bool is_digits(std::string_view term) { return std::ranges::all_of(term, ascii::is_digit); }
  /// Returns the hash of a text, given what add_term() has returned for the last of its words.
  static std::uint32_t hash_of_text(std::uint64_t of_terms, std::size_t words, std::string_view last_term) {
    return static_cast<std::uint32_t>(words == 1 && is_digits(last_term) ? ~of_terms : of_terms);
  }

  /// `hash`: that of hash_of_text(), or for a JSON number the lower half of what add_term() has returned.
  void add(const slot_table& slots, std::uint32_t hash, slot_t s);
  /// Calls use(i, slot) once for each live slot with a text of hashes[i], until it returns false for that i.
  /// The hashes ascend, and are different. With `among`, it leaves out most of the other slots, and takes
  /// little time for them.
  void find(const slot_table& slots, std::span<const std::uint32_t> hashes,
            const std::function<bool(std::size_t, slot_t)>& use, pace pacing = {},
            const number_set* among = nullptr) const;
  /// The texts of slot `from` now belong to `to`. Between two calls of reclaim(), `from` ascends, and no
  /// document moves twice.
  void moved(slot_t from, slot_t to) { moves_.push_back({from, to}); }
  /// Removes the texts of deleted slots. Call before their pages are dropped.
  void reclaim(const slot_table& slots);

  /// A copy of the texts of live slots.
  ascending_numbers live_texts(const slot_table& slots) const;

  std::uint64_t memory_bytes() const {
    return sorted_.memory_bytes() + recent_.capacity() * sizeof(text) + moves_.capacity() * sizeof(slot_move);
  }

  // saved_slots.cpp
  void write(index_writer& out, const slot_table& slots) const;
  void read(index_reader& in, const slot_table& slots, slot_t end);

private:
  struct slot_move {
    slot_t from;
    slot_t to;
  };
  /// Where the document of a text is now; none: it was deleted.
  std::optional<slot_t> live_slot(const slot_table& slots, text t) const;
  /// Returns the least text after `t` that has the same hash and may belong to one of these slots.
  text next_among(const slot_table& slots, text t, const number_set& among) const;

  ascending_numbers sorted_;
  std::vector<text> recent_;      ///< few compared to sorted_
  std::size_t recent_sorted_ = 0; ///< so many of them, and all but a few, are in order
  std::vector<slot_move> moves_;  ///< since the last reclaim()
};

} // namespace troupe::search
