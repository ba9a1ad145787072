#pragma once

// Search results that are read page by page: found once, at one revision, and kept for the next pages. Their
// values are shared with the key space until they are overwritten there.

#include "base/deadline.hpp"
#include "base/ids.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/search.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// Bounded by count, bytes and time; the least recently used results are dropped first. Used by one actor.
class kept_results {
public:
  /// The results of one search.
  struct entry {
    search_request request;       ///< as the client sent it
    std::vector<search_hit> hits; ///< all of them, with values and without highlights
    std::uint64_t total = 0;
    revision_t indexed;       ///< of the text index when the search ran
    revision_t vectors;       ///< of the vector index
    user_id user = {};        ///< who searched
    key_ranges readable = {}; ///< for that user then
    bool counts_cut = false;
    bool text_fallback = false;
    index_t collections = {}; ///< their version then
    std::uint64_t used = 0;   ///< the larger, the later it was last used
    deadline expiry = {};     ///< of results that are not used again
    std::size_t bytes = 0;

    /// Returns whether there are more results than a search can keep.
    bool is_cut() const {
      return hits.size() == limits::search_results_max / request.group_size.value_or(1) &&
             (total > hits.size() || counts_cut);
    }
  };

  static constexpr std::size_t entries_max = 64;
  static constexpr std::size_t bytes_max = 64 * 1024 * 1024;
  static constexpr std::int64_t keep_ms = 60'000;

  /// `incarnation` tells the cursors of this process from those of other processes and earlier ones.
  explicit kept_results(std::uint64_t incarnation) : incarnation_(incarnation) {}

  /// Returns the number of the entry. `room`: for all entries.
  std::uint64_t add(entry e, std::int64_t now_ms, std::size_t room = bytes_max);
  entry* find(std::uint64_t number, std::int64_t now_ms);
  void expire(std::int64_t now_ms);

  std::string cursor(std::uint64_t number, std::uint32_t next) const;
  /// What a cursor says: the entry, and the hit with which the next page begins.
  struct place {
    std::uint64_t number;
    std::uint32_t next;
  };
  /// Nothing when the text is not a cursor of this process.
  std::optional<place> parse(std::string_view cursor) const;

private:
  void use(entry& e, std::int64_t now_ms);
  void drop_oldest();

  std::uint64_t incarnation_;
  std::uint64_t last_ = 0;
  std::uint64_t uses_ = 0;
  std::size_t bytes_ = 0;
  std::map<std::uint64_t, entry> entries_;
};

} // namespace troupe
