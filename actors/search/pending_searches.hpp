#pragma once

// Searches that wait until the index has reached the revision they require.

#include "actors/messages/indexer_messages.hpp"
#include "actors/search/index_progress.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace troupe {

/// Bounded by count; searches leave at their deadline at the latest. Used by one actor.
class pending_searches {
public:
  static constexpr std::size_t waiting_max = 4'096;

  bool full() const { return waiting_.size() >= waiting_max; }
  std::size_t size() const { return waiting_.size(); }

  /// Adds a search that needs everything applied up to `index`. Precondition: not full().
  void add(index_t index, routed_search s) { waiting_.push_back({index, std::move(s), std::nullopt}); }

  /// Returns how far the index is for the keys of one search.
  using progress_function = std::function<index_progress(const routed_search&)>;
  /// Removes and returns the searches that the index can answer now, in the order of arrival. No key is
  /// further than `now`; without `own_progress`, all are as far.
  std::vector<routed_search> ready(const index_progress& now, const collection_table& collections,
                                   const storage::access_table& access,
                                   const progress_function& own_progress = {});
  /// Removes and returns the searches whose deadline has passed. After half of their time, those that may
  /// fall back to words stop waiting for vectors.
  std::vector<routed_search> overdue(std::int64_t now_ms);
  /// Removes and returns the probes that may lag, if half of their time is over. Call it after overdue().
  std::vector<routed_search> lagging_probes(std::int64_t now_ms);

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
