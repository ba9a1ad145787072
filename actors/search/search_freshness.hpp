#pragma once

// What a search has to wait for: the changes of the keys that it reads, and no others.

#include "actors/search/indexer_context.hpp"

namespace troupe {

/// Judges by the index and the backlog as they are at the moment of each call.
class search_freshness {
public:
  /// Both arguments have to live as long.
  search_freshness(indexer_context& context, const storage::access_table& access)
      : context_(context), access_(access) {}

  /// Returns how far the index is for the keys that the search reads.
  index_progress progress_for(const routed_search& s) const;
  /// Returns the parts of the index that the search reads.
  search::part_set parts_of(const routed_search& s) const;
  /// As index_gate::search::parts. The caller keeps the meeting, as index_backlog::is_whole() says.
  std::optional<search::part_set> parts_if_whole(const routed_search& s, index_backlog::meeting& kept) const;

private:
  key_ranges keys_of(const routed_search& s) const;

  indexer_context& context_;
  const storage::access_table& access_;
};

} // namespace troupe
