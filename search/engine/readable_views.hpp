#pragma once

// The views of the text index for callers who may read only some keys. Making one takes time for each
// readable document, so the recently used ones are kept, and follow the index when they are used again.

#include "command/key_ranges.hpp"
#include "search/engine/corpus.hpp"
#include "search/text/index_view.hpp"

#include <list>

namespace troupe::search {

class readable_views {
public:
  /// Each takes up to half a byte for every document of the index, 140 KB for counts of terms, and 50 bytes
  /// for each field of its documents.
  static constexpr std::size_t views_max = 64;

  /// The documents with these keys, as they are now. Valid until the next call, or a change of the index. The
  /// other arguments must be the same in all calls.
  const index_view& of(const key_ranges& keys, const corpus& docs, const inverted_index& index, pace pacing,
                       posting_caches& caches);
  std::uint64_t memory_bytes() const;

private:
  struct kept {
    key_ranges keys;
    index_view view;
  };
  std::list<kept> views_; ///< the most recently used first
};

} // namespace troupe::search
