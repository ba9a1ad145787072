#pragma once

// The views of the text index for callers who may read only some values, and for prefixes. Making one
// takes time for each readable document, so the recently used ones are kept, and follow the index when they
// are used again.

#include "command/key_ranges.hpp"
#include "search/engine/engine_indexes.hpp"
#include "search/text/index_view.hpp"

#include <list>
#include <unordered_map>

namespace troupe::search {

/// Says which documents a view has.
struct view_scope {
  key_ranges keys;
  std::string token_filter; ///< empty: there is none. No value passes one that is invalid

  friend bool operator==(const view_scope&, const view_scope&) = default;
};

class readable_views {
public:
  /// So many views are kept whatever their size. Each takes up to half a byte for every document of the
  /// index, 140 KB for counts of terms, and 50 bytes for each field of its documents.
  static constexpr std::size_t views_min = 64;
  /// Further ones are kept while all together have at most this size. A view of few documents is small.
  static constexpr std::uint64_t bytes_max = 32 << 20;

  /// The documents of this scope, as they are now. Valid until the index changes, or views_min - 1 others
  /// have been asked for. The other arguments must be the same in all calls.
  const index_view& of(const view_scope& scope, const engine_indexes& index, analyzer& words, pace pacing,
                       posting_caches& caches);
  std::uint64_t memory_bytes() const { return bytes_ + (views_.empty() ? 0 : views_.front().grown_by()); }

private:
  struct kept {
    view_scope scope;
    index_view view;
    std::uint64_t counted_bytes = 0; ///< its part of bytes_

    /// Counts modulo 2^64.
    std::uint64_t grown_by() const;
  };
  struct scope_hash {
    std::size_t operator()(const view_scope& scope) const;
  };
  using place = std::list<kept>::iterator;

  void erase(place one);

  std::list<kept> views_; ///< the most recently used first
  std::unordered_map<std::reference_wrapper<const view_scope>, place, scope_hash, std::equal_to<view_scope>>
      by_scope_;
  std::uint64_t bytes_ = 0;
};

} // namespace troupe::search
