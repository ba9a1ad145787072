#pragma once

// Searches that wait until the index has reached the revision they require.

#include "actors/messages/indexer_messages.hpp"
#include "storage/state/change.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace troupe {

/// The log index and revisions that a node's index has reached.
struct index_progress {
  bool ready = false; ///< false: the index is still being built, and no search is answered
  index_t applied;
  revision_t indexed;
  revision_t vectors;
  storage::vector_revisions by_model = {};
  revision_t other_vectors = {}; ///< of the models that `by_model` lacks

  /// Only the models of the searched keys count, so that one model's outage holds up no other.
  revision_t vectors_for(const search_request& request, const collection_table& collections,
                         const key_ranges& readable) const;
};

/// Bounded by count; searches leave at their deadline at the latest. Used by one actor.
class pending_searches {
public:
  static constexpr std::size_t waiting_max = 4'096;

  bool full() const { return waiting_.size() >= waiting_max; }
  std::size_t size() const { return waiting_.size(); }

  /// Adds a search that needs everything applied up to `index`. Precondition: not full().
  void add(index_t index, routed_search s) { waiting_.push_back({index, std::move(s), std::nullopt}); }

  /// Removes and returns the searches that the index can answer now, in the order of arrival.
  std::vector<routed_search> ready(const index_progress& now, const collection_table& collections,
                                   const storage::access_table& access);
  /// Removes and returns the searches whose deadline has passed. After half of their time, those that may
  /// fall back to words stop waiting for vectors.
  std::vector<routed_search> overdue(std::int64_t now_ms);

private:
  struct waiting {
    index_t index;
    routed_search search;
    /// The text revision at the moment when the text index was fresh enough. The vectors have to reach that
    /// one and no later one, or a steady stream of writes would keep the search waiting.
    std::optional<revision_t> vectors_wanted;
  };

  static bool fresh(waiting& w, const index_progress& now, const collection_table& collections,
                    const storage::access_table& access);

  std::vector<waiting> waiting_;
};

/// A failed search tells how far the index is.
search_result with_progress(search_result failed, const index_progress& now);
/// The answer to a search whose deadline has passed.
search_result not_yet(const index_progress& now);

} // namespace troupe
