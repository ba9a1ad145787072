#pragma once

// Numbers the keywords (the short strings in fields) of all columns, and counts the facts that have each.
//
// Most bytes of keywords belong to strings that only one document has: names, addresses, descriptions. Such a
// keyword is not copied; it points into the stored value, which it "shares". That keeps a replaced value in
// memory until its facts are reclaimed, so only small values that are not much larger than their keywords are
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

/// Returns the offset of `text` in `value` if it points into the value's memory, and otherwise nothing. It
/// compares addresses, not contents.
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

  /// Returns whether a value whose keywords have `keyword_bytes` in total should be passed to acquire(),
  /// rather than an empty blob.
  static bool is_worth_sharing(const blob& value, std::size_t keyword_bytes) {
    constexpr std::size_t shared_value_ratio = 32;
    return value.size() <= keyword_bytes * shared_value_ratio;
  }

  /// Counts one more fact with this text of at most keyword_bytes_max bytes, and returns the text's number.
  /// `value` is that of the fact's document, or empty. A new keyword shares it if refer_to() can, and is
  /// copied otherwise. A keyword that shares another value is copied now, unless that value is `replaced`,
  /// the document's former one: then it may move to `value` without a copy.
  term_id acquire(std::string_view text, const blob& value, const blob& replaced = {}) {
    return acquire(hashed{text, hash_of_text(text)}, value, replaced);
  }
  /// A text with its hash, for acquiring in two steps, so that the cache misses of many texts overlap.
  struct hashed {
    std::string_view text;
    std::size_t hash = 0;
  };
  /// Hashes the text and prefetches its entry of the hash table, for a later acquire().
  hashed prefetch(std::string_view text) const;
  /// Does what acquire() does for a text, with the result of prefetch().
  term_id acquire(const hashed& wanted, const blob& value, const blob& replaced = {});
  /// Counts one more fact for a keyword that is in use.
  void acquire(term_id id) { ++keywords_[id].facts; }
  /// Counts one fact less. After the last one the keyword is freed, and its number is reused for another
  /// text.
  void release(term_id id);
  /// Shrinks the hash table if it is mostly empty, and frees the storage of UUIDs if none is left.
  void shrink();

  /// Returns the number of the text, or term_dictionary::none if no fact has it.
  term_id find(std::string_view text) const;
  /// Returns the text of a keyword, which is valid until the table changes.
  keyword_text text(term_id id) const {
    const auto& k = keywords_[id];
    if (k.is_uuid()) [[unlikely]]
      return keyword_text{packed_uuid{uuids_[k.uuid_place()], k.is_upper_case()}};
    return keyword_text{{k.bytes.view().data() + k.begin, k.size}};
  }
  /// Returns the Unix time of a keyword in seconds, rounded down, or nothing if it is no time. For the years
  /// 1970 to 2105 it does not read the text, which would cost two cache misses and the parsing.
  std::optional<std::int64_t> second(term_id id) const {
    if (id < seconds_.size() && seconds_[id] != 0) [[likely]]
      return seconds_[id];
    return second_of_text(text(id).view());
  }
  /// Returns a number that is larger than every number in use.
  std::size_t limit() const { return keywords_.size(); }

  void reserve(std::size_t keywords);

  /// Returns the bytes of the table and of the copied texts, without the values that keywords share.
  std::uint64_t memory_bytes() const;

private:
  /// The text is `size` bytes at `begin` in `bytes`. A packed UUID has no `bytes`; `begin` and `size` are
  /// then the high and low half of 2 * (its position in `uuids_` + 1), plus 1 for upper case.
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

  static std::optional<std::int64_t> second_of_text(std::string_view text);
  /// Sets the element of `seconds_` for a new keyword.
  void note_second(term_id id, std::string_view text);
  /// Gives the keyword its own copy of the text, packed if it is a UUID.
  void copy(keyword& k, std::string_view text);
  /// Makes the keyword point to the text within `value`. Returns false, and changes nothing, if the text is
  /// empty, or the value is on disk, is larger than 8 KiB or does not contain the text literally.
  bool refer_to(keyword& k, std::string_view text, const blob& value);
  /// Replaces the keyword's storage, frees its former UUID if it had one, and updates `copied_bytes_`.
  void place(keyword& k, blob bytes, std::size_t begin, std::size_t size);

  paged_array<keyword> keywords_; ///< by number
  absl::flat_hash_set<term_id, text_hash, text_equal> by_text_{0, text_hash{this}, text_equal{this}};
  paged_array<std::uint32_t> seconds_; ///< by number, up to the last time; 0 if the text has to tell
  std::vector<term_id> free_;          ///< released numbers
  paged_array<decltype(packed_uuid::bytes)> uuids_;
  std::vector<std::uint32_t> free_uuids_; ///< unused positions in `uuids_`
  std::uint64_t copied_bytes_ = 0;        ///< allocated for texts that are neither shared nor packed
};

} // namespace troupe::search
