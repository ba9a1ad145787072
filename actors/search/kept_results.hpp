#pragma once

// Search results that are read page by page: found once, at one revision, and kept for the next pages. Their
// values are shared with the key space until they are overwritten there.

#include "base/deadline.hpp"
#include "base/fair_shares.hpp"
#include "base/ids.hpp"
#include "command/access.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "command/search.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// Bounded by bytes and time. The party that holds the most bytes loses its least recently used results
/// first. Used by one actor.
class kept_results {
public:
  /// The results of one search.
  struct entry {
    search_request request;       ///< as the client sent it
    std::vector<search_hit> hits; ///< all of them, with values and without highlights
    std::uint64_t total = 0;
    revision_t indexed;       ///< of the text index when the search ran
    revision_t vectors;       ///< of the vector index
    party_id party = {};      ///< who searched
    key_ranges readable = {}; ///< for that party then
    bool counts_cut = false;
    bool text_fallback = false;
    index_t collections = {}; ///< their version then
    principal reader = {};    ///< who read the last page; the results end with its signed token
    deadline expiry = {};     ///< of results that are not used again

    /// Returns whether there are more results than a search can keep.
    bool is_cut() const {
      return hits.size() == limits::search_results_max / request.group_size.value_or(1) &&
             (total > hits.size() || counts_cut);
    }
  };

  /// The least that an entry counts, which bounds their number.
  static constexpr std::size_t entry_bytes_min = 4'096;
  static constexpr std::size_t bytes_max = 64 * 1024 * 1024;
  static constexpr std::int64_t keep_ms = 60'000;

  /// `seed` differs from that of other processes and earlier ones, so that their cursors are told apart.
  explicit kept_results(std::uint64_t seed) : seed_(seed) {}

  /// Returns the number of the entry, which tells nothing about other entries. `room`: for all entries. The
  /// new one may exceed it, and is then the first to go.
  std::uint64_t add(entry e, std::int64_t now_ms, std::size_t room = bytes_max);
  entry* find(std::uint64_t number, std::int64_t now_ms);
  /// Returns the party's results that end where this page of a search begins, or null.
  const entry* ending_at(const search_request& page, party_id party) const;
  void expire(std::int64_t now_ms);

  /// Returns what all cursors into an entry begin with.
  std::string name_of(std::uint64_t number) const;
  std::string cursor(std::uint64_t number, std::uint32_t next) const;
  /// What a cursor says: the entry, and the hit with which the next page begins.
  struct place {
    std::uint64_t number;
    std::uint32_t next;
  };
  /// Nothing when the text is not a cursor of this process.
  std::optional<place> parse(std::string_view cursor) const;

private:
  /// Returns the number with this place in a sequence that cannot be told from random ones. The first is in
  /// all cursors of this process.
  std::uint64_t drawn(std::uint64_t place) const;

  std::uint64_t seed_;
  std::uint64_t last_ = 0;
  fair_shares<std::uint64_t> bytes_;
  std::map<std::uint64_t, entry> entries_;
};

} // namespace troupe
