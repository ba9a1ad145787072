#pragma once

// Maps strings to dense numbers: an open-addressing hash table of the numbers, and the numbers sorted by
// string for prefix searches. A string takes about 17 bytes beside its own. Numbers are reused after
// remove().

#include "search/documents/paged_array.hpp"
#include "search/text/string_pages.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

class index_reader;
class index_writer;
struct pace;

using term_id = std::uint32_t;

class term_dictionary {
public:
  static constexpr term_id none = UINT32_MAX;

  term_dictionary();

  /// Returns the number of a string of at most 4 KiB, inserting it if it is new.
  term_id intern(std::string_view term);
  /// Returns `none` when the string is not in the dictionary.
  term_id find(std::string_view term) const;
  /// Valid until the next intern() or remove().
  std::string_view text(term_id id) const { return strings_.at(begins_[id]); }
  /// Whether a string has this number.
  bool has(term_id id) const { return id < limit() && begins_[id] != 0; }
  /// One more than the largest number ever assigned.
  std::size_t limit() const { return begins_.size(); }
  std::size_t size() const { return used_; }

  /// Calls use(id) for every string that begins with `front`, in no particular order.
  template <class Use>
  void each_with_prefix(std::string_view front, Use use) const {
    auto [from, to] = sorted_range(front);
    for (auto i = from; i < to; ++i)
      use(sorted_[i]);
    for (auto id : unsorted_)
      if (text(id).starts_with(front)) use(id);
  }

  /// Whether fits(id) holds for one of the strings that begin with `front`.
  template <class Fits>
  bool any_with_prefix(std::string_view front, Fits fits) const {
    auto [from, to] = sorted_range(front);
    for (auto i = from; i < to; ++i)
      if (fits(sorted_[i])) return true;
    return std::ranges::any_of(unsorted_,
                               [&](term_id id) { return text(id).starts_with(front) && fits(id); });
  }

  /// Walks the strings as a trie. Calls use(id), which returns how many bytes of the string, from its
  /// beginning, make further strings with the same beginning superfluous; 0: none. Before that it may ask
  /// may_follow(shared, byte) whether strings are wanted that have so many bytes of the last used one, and
  /// then this byte. Alphabetical order, but for the newest strings, which come last.
  template <class Use, class MayFollow>
  void each_until(Use use, MayFollow may_follow) const {
    for (std::size_t i = 0; i < sorted_.size();) {
      const std::size_t shared = shared_[i];
      const bool is_wanted = i == 0 || shared == shared_max || may_follow(shared, branches_[i]);
      const std::size_t skipped = is_wanted ? use(sorted_[i]) : shared + 1;
      i = skipped == 0 || skipped > shared_max ? i + 1 : next_sharing_less(i + 1, skipped);
    }
    for (auto id : unsorted_)
      use(id);
  }

  /// The strings for which is_unused(id) holds; none if they are too few to be worth a remove().
  template <class IsUnused>
  std::vector<term_id> removable(IsUnused is_unused) const {
    std::vector<term_id> found;
    for (term_id id = 0; id < limit(); ++id)
      if (has(id) && is_unused(id)) push_tightly(found, id);
    if (found.size() <= size() / removed_share) found.clear();
    return found;
  }
  /// Removes strings, given as distinct numbers; their numbers are reused. Takes time proportional to the
  /// whole dictionary.
  void remove(std::span<const term_id> ids);
  /// Merges the strings added since the last call into the sorted list; prefix searches are faster
  /// afterwards.
  void sort_new_terms();
  /// Merging moves most of the sorted list, so a large dictionary does not do it for each new string.
  bool is_worth_sorting() const { return unsorted_.size() > sorted_.size() / 1024; }

  std::uint64_t memory_bytes() const;

  /// saved_dictionaries.cpp. read() fills an empty dictionary, and returns which numbers are in use.
  void write(index_writer& out) const;
  std::vector<bool> read(index_reader& in);
  /// Appends so many numbers: for each a string, which is empty for a free one.
  void read_by_number(index_reader& in, std::size_t count);

private:
  static constexpr std::size_t removed_share = 8;
  static constexpr std::size_t shared_max = 127;

  /// A short string that was interned not long ago. Texts repeat their words, and this saves two cache
  /// misses.
  struct recent_term {
    std::uint64_t front = 0;
    std::uint64_t back = 0;
    std::uint32_t size = 0; ///< 0: none
    term_id id = none;
  };

  term_id add_or_find(std::string_view term);
  /// Leaves the table to the caller.
  void place(term_id id, std::string_view term);
  std::size_t first_cell(std::uint64_t hash) const { return (hash >> 32) * table_.size() >> 32; }
  std::size_t find_cell(std::string_view term, std::uint64_t hash) const;
  std::uint32_t cell_of(term_id id, std::uint64_t hash) const {
    return (static_cast<std::uint32_t>(hash) & ~id_mask_) | (id + 1);
  }
  term_id id_in(std::uint32_t cell) const { return (cell & id_mask_) - 1; }
  /// Makes the table anew, with room for half as many more strings. Returns whether they all differ.
  bool fill_table(const pace& pacing);
  std::pair<std::size_t, std::size_t> sorted_range(std::string_view front) const;
  /// Sets `shared_` and `branches_` for this position of `sorted_`.
  void note_branch(std::size_t at);
  void note_all_branches();
  /// Returns the first position from `from` on whose `shared_` is below `bytes`, or the end.
  std::size_t next_sharing_less(std::size_t from, std::size_t bytes) const;

  std::vector<recent_term> recent_; ///< by a hash of the string; size is a power of two
  /// Linear probing. A cell is 0, or has a number plus 1 in the bits of id_mask_ and bits of the hash above.
  std::vector<std::uint32_t> table_;
  std::uint32_t id_mask_ = 0;
  string_pages strings_;
  paged_array<std::uint32_t> begins_; ///< positions in strings_; 0: the number is free
  std::vector<term_id> free_;
  std::vector<term_id> sorted_; ///< by string
  /// For each of `sorted_`: how many first bytes it shares with the one before, up to shared_max, and its
  /// next byte. With these, a walk passes most strings without reading them.
  std::vector<std::uint8_t> shared_, branches_;
  std::vector<term_id> unsorted_; ///< added since sort_new_terms(); few compared to sorted_
  std::size_t used_ = 0;
};

} // namespace troupe::search
