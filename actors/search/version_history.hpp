#pragma once

// Fetches the versions by which a search tells whether writes have moved its matches
// (search/engine/moved_hits.hpp).

#include "actors/messages/storage_messages.hpp"
#include "actors/search/indexer_context.hpp"
#include "actors/search/kept_results.hpp"

namespace troupe {

/// Belongs to the indexer.
class version_history {
public:
  using versions = std::shared_ptr<const std::vector<key_value>>;
  /// Gets page_start::versions, or null if they are no longer known.
  using continuation = std::function<void(versions)>;

  version_history(indexer_context& context, storage_actor storage, const kept_results& kept)
      : context_(context), storage_(std::move(storage)), kept_(kept) {}

  /// Adds the versions that the rewritten matches of this search have had since its first page. They come
  /// from the history or, for the page that follows a snapshot on this node, from that.
  void fetch(search_request search, party_id party, std::vector<key_value> rewritten, continuation then);

private:
  struct fetching;

  void ask(const std::shared_ptr<fetching>& job);
  /// Returns false if the snapshot is not at hand.
  bool add_from_snapshot(fetching& job, const former_versions& newest) const;

  indexer_context& context_;
  storage_actor storage_;
  const kept_results& kept_;
};

} // namespace troupe
