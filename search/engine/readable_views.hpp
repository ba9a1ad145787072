#pragma once

// The views of the text index for callers who may read only some keys. Making one takes time for each
// readable document, so the recently used ones are kept, and follow the index when they are used again.

#include "command/key_ranges.hpp"
#include "search/engine/corpus.hpp"
#include "search/text/index_view.hpp"

#include <list>
#include <memory>

namespace troupe::search {

class readable_views {
public:
  /// Each takes up to half a byte for every document of the index, 140 KB for counts of terms, and 50 bytes
  /// for each field of its documents.
  static constexpr std::size_t views_max = 64;

  /// The documents with these keys, as they are now. Valid until the index changes. All
  /// calls must pass the same corpus and index, which have the same documents.
  std::shared_ptr<const index_view> of(const key_ranges& keys, const corpus& docs,
                                       const inverted_index& index);
  std::uint64_t memory_bytes() const;

private:
  struct kept {
    key_ranges keys;
    std::shared_ptr<index_view> view; ///< an interrupted search may still use one that was dropped
  };
  std::list<kept> views_; ///< the most recently used first
};

} // namespace troupe::search
