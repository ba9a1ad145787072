#pragma once

// Numbers the keywords of all columns, and counts the facts that have each.
//
// Most bytes of keywords belong to strings that only one document has: names, addresses, descriptions. Such a
// keyword is not copied; it refers to its place in the stored value. That keeps a replaced value in memory
// until its facts are reclaimed, so only small values that are not much larger than their keywords are
// shared. Values on disk never are. The copy of a UUID is packed, and takes 16 bytes instead of 48.

#include "base/blob.hpp"
#include "search/documents/text_hash.hpp"
#include "search/text/columns/keyword_text.hpp"
#include "search/text/postings/term_dictionary.hpp"

#include <absl/container/flat_hash_set.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Where the text is in the value, if these are the same bytes in memory.
inline std::optional<std::size_t> offset_within(std::string_view value, std::string_view text) {
  const auto offset =
      reinterpret_cast<std::uintptr_t>(text.data()) - reinterpret_cast<std::uintptr_t>(value.data());
  return offset < value.size() ? std::optional{offset} : std::nullopt;
}

class keyword_table {
public:
  keyword_table() = default;
  // by_text_ points to the keywords.
  keyword_table(const keyword_table&) = delete;
  keyword_table& operator=(const keyword_table&) = delete;

  /// Whether acquire() should be given a value that has so many bytes of keywords in all.
  static bool is_worth_sharing(const blob& value, std::size_t keyword_bytes) {
    constexpr std::size_t shared_value_ratio = 32;
    return value.size() <= keyword_bytes * shared_value_ratio;
  }

  /// Counts one more fact with a text of at most keyword_bytes_max bytes, and returns the text's number.
  /// `value`: that of the fact's document; it need not contain the text. `replaced`: the value that the
  /// document had before.
  term_id acquire(std::string_view text, const blob& value, const blob& replaced = {}) {
    return acquire(hashed{text, hash_of_text(text)}, value, replaced);
  }
  /// The same in two steps, so that the cache misses of many texts overlap.
  struct hashed {
    std::string_view text;
    std::size_t hash = 0;
  };
  hashed prefetch(std::string_view text) const;
  term_id acquire(const hashed& wanted, const blob& value, const blob& replaced = {});
  void acquire(term_id id) { ++keywords_[id].facts; }
  /// After the last fact the number is reused for another text.
  void release(term_id id);
  /// Frees the room of released keywords if they were most of all.
  void shrink();

  /// term_dictionary::none if no fact has it.
  term_id find(std::string_view text) const;
  /// Valid until the next change.
  keyword_text text(term_id id) const {
    const auto& k = keywords_[id];
    if (k.is_uuid()) [[unlikely]]
      return keyword_text{packed_uuid{uuids_[k.uuid_place()], k.is_upper_case()}};
    return keyword_text{{k.bytes.view().data() + k.begin, k.size}};
  }
  /// Larger than every number in use.
  std::size_t limit() const { return keywords_.size(); }

  void reserve(std::size_t keywords);

  std::uint64_t memory_bytes() const;

private:
  /// A packed UUID has no `bytes`. Then `begin` and `size` together are twice the number of its place in
  /// `uuids_`, counted from 1, plus 1 for upper case.
  struct keyword {
    blob bytes; ///< the text alone, or a value that contains it
    std::uint16_t begin = 0;
    std::uint16_t size = 0;
    std::uint32_t facts = 0;

    bool is_uuid() const { return bytes.empty() && (begin != 0 || size != 0); }
    std::uint32_t uuid_place() const { return (std::uint32_t{begin} << 16 | size) / 2 - 1; }
    bool is_upper_case() const { return size % 2 != 0; }
    bool is_shared() const { return !bytes.empty() && bytes.size() != size; }
    bool refers_to(const blob& value) const { return bytes.shares_bytes_with(value); }
  };
  struct text_hash {
    using is_transparent = void;
    const keyword_table* table;

    std::size_t operator()(term_id id) const { return hash_of_text(table->text(id).view()); }
    std::size_t operator()(const hashed& one) const { return one.hash; }
  };
  struct text_equal {
    using is_transparent = void;
    const keyword_table* table;

    bool operator()(term_id a, term_id b) const { return a == b; }
    bool operator()(term_id a, const hashed& b) const { return table->text(a) == b.text; }
  };

  void copy(keyword& k, std::string_view text);
  bool refer_to(keyword& k, std::string_view text, const blob& value);
  void place(keyword& k, blob bytes, std::size_t begin, std::size_t size);

  paged_array<keyword> keywords_; ///< by number
  absl::flat_hash_set<term_id, text_hash, text_equal> by_text_{0, text_hash{this}, text_equal{this}};
  std::vector<term_id> free_;
  paged_array<decltype(packed_uuid::bytes)> uuids_;
  std::vector<std::uint32_t> free_uuids_;
  std::uint64_t copied_bytes_ = 0;
};

} // namespace troupe::search
