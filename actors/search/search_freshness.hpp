#pragma once

// What a search has to wait for: the changes of the keys that it reads, and no others.

#include "actors/search/indexer_context.hpp"

namespace troupe {

/// Judges by the index and the backlog as they are at the moment of each call.
class search_freshness {
public:
  /// Both arguments must outlive this object.
  search_freshness(indexer_context& context, const storage::access_table& access)
      : context_(context), access_(access) {}

  /// Returns how far the index is for the keys that the search reads. All zero while the index is being
  /// built.
  index_progress progress_for(const routed_search& s) const;
  /// Returns the parts of the index that the search reads; none for an unknown caller, who will be refused.
  search::part_set parts_of(const routed_search& s) const;
  /// Returns parts_of(s), or nothing while the index does not have the keys of the search as they were at one
  /// moment. A search with a cursor always gets its parts, since it shows hits that were found before. The
  /// caller keeps the meeting, as index_backlog::is_whole() says.
  std::optional<search::part_set> parts_if_whole(const routed_search& s, index_backlog::meeting& kept) const;

private:
  /// Returns the keys that the searches of the request read, within the caller's permissions. A listing
  /// counts values, so it reads the keys of the collection that it names, or else all. Returns no keys for a
  /// probe or an unknown caller.
  key_ranges keys_of(const routed_search& s) const;

  indexer_context& context_;
  const storage::access_table& access_;
};

} // namespace troupe
