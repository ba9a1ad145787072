#pragma once

// What the indexer asks of a search worker, and the function that does it.

#include "actors/search/kept_results.hpp"
#include "actors/search/pending_searches.hpp"
#include "search/engine/catalog.hpp"

#include <chrono>
#include <functional>
#include <set>

namespace troupe {

/// A request on its way through the indexer. While a worker has it, only its deadline changes.
struct running_search {
  routed_search asked;
  /// For each of its searches: of the text whose vector it has, for the answer.
  std::vector<std::vector<search_correction>> corrections = {};
  // By the number of a search.
  std::map<std::size_t, embedding_model> embedded_by = {};
  std::map<std::size_t, std::string> fallbacks = {}; ///< why it goes by words alone
  std::set<std::size_t> placeholders = {};           ///< its vector is arbitrary, and must meet no other
  index_progress waited_for = {}; ///< how far the index was for its keys when it left pending_searches
  /// The versions of the permissions and the collections at that moment, which decide what its keys are.
  std::pair<index_t, index_t> keys_chosen_by = {};
};

struct search_job {
  std::uint64_t reader = 0; ///< for turn_request
  bool is_slow = false;     ///< it has been refused a second turn before
  std::shared_ptr<const search::catalog> index;
  index_progress progress; ///< of that index
  std::shared_ptr<const running_search> search;
  key_ranges readable;
  /// For a cursor: the kept results, with only the hits of this page.
  std::shared_ptr<const kept_results::entry> page = {};
  /// Nothing is searched: the mistyped words of the search with this number are wanted, before it is
  /// embedded.
  std::optional<std::size_t> mistyped_of = {};
  bool sees_all_collections = false; ///< for a listing
  /// Those of the index when the job began. It keeps them alive, because they may change between two turns.
  collection_table collections = {};
};

/// The worker sends a result to the client's sink itself, unless it needs a cursor or is a listing.
struct search_job_end {
  bool gave_up = false;
  std::optional<search_result> page = {};
  std::vector<search_hit> all_hits = {}; ///< after a first page, to be kept
  std::vector<search::mistyped_word> mistyped = {};
  std::optional<collection_listing> listing = {};
};

/// Runs the searches of a job. `all_hits` gets those of a paged one. `now` measures search_result::took_us.
search_result run_searches(const search_job& job, search::workspace& space,
                           const std::function<std::chrono::steady_clock::time_point()>& now,
                           std::vector<search_hit>& all_hits);

/// The answer to a request of which one search has failed.
search_result failure_in(const search_request& asked, std::size_t number, search_result failed);

} // namespace troupe
