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
  /// For each search of the request: the words that were corrected before its query was embedded, for the
  /// answer. Empty until a query has been embedded.
  std::vector<std::vector<search_correction>> corrections = {};
  // By the number of a search.
  std::map<std::size_t, embedding_model> embedded_by = {}; ///< the model chosen to embed its query
  std::map<std::size_t, std::string> fallbacks = {};       ///< why it goes by words alone
  std::set<std::size_t> placeholders = {}; ///< its vector is arbitrary, and must meet no other
  std::set<std::size_t> calibrated = {};   ///< its `min_similarity=auto` was replaced by the model's floor
  index_progress waited_for = {}; ///< how far the index was for its keys when it left pending_searches
  /// The versions of the permissions and the collections at that moment, which decide what its keys are.
  std::pair<index_t, index_t> keys_chosen_by = {};
  // These two are set while it is checked whether writes have moved the matches of a page.
  std::shared_ptr<struct search_job_end> unchecked_page = {};
  std::shared_ptr<const std::vector<key_value>> versions = {};
};

/// One job of a search worker: the searches of a request, a further page, a listing of collections, or
/// finding mistyped words.
struct search_job {
  std::uint64_t reader = 0; ///< the job's index_gate::reader, for turn_request
  bool is_slow = false;     ///< it begins again, after it was refused a turn
  std::shared_ptr<const search::catalog> index;
  index_progress progress; ///< of that index, for the keys of the request
  std::shared_ptr<const running_search> search;
  key_ranges readable; ///< the keys that the caller may read
  /// For a cursor: the kept results, with only the hits of this page.
  std::shared_ptr<const kept_results::entry> page = {};
  /// If set, nothing is searched. The worker only finds the mistyped words of the search with this number,
  /// before its query is embedded.
  std::optional<std::size_t> mistyped_of = {};
  bool sees_all_collections = false; ///< for a listing: the caller has permission::collections
  /// The collections of the index when the job began. This copy keeps them alive, because those of the index
  /// may change between two turns.
  collection_table collections = {};
};

/// Returns whether the results of a paged search are to be kept for its next pages.
inline bool keeps_results(const search_request& request) {
  return request.snapshot && !request.after;
}

/// How a job has ended.
struct search_job_end {
  bool gave_up = false;                             ///< the job was refused a turn, and has no result
  std::optional<search_result> page = {};           ///< of a paged search; the indexer adds the cursor
  std::vector<search_hit> all_hits = {};            ///< of a page that was found anew, with those around it
  std::vector<search::mistyped_word> mistyped = {}; ///< if the job had `mistyped_of`
  std::optional<collection_listing> listing = {};
  answer_batch for_caller = {}; ///< any other result; a worker sends it itself
  bool is_light = false;        ///< by reader_turns::light
};

/// Runs the searches of a job, and returns the result of the first with the others in `further`. If one
/// fails, or the results together are too large, returns only that failure. For a paged search, `all_hits`
/// gets the hits of all pages if it keeps_results(), and else those up to the first behind the page. `now` is
/// the clock for search_result::took_us. A result has fewer hits than were asked for if they exceed
/// limits::search_answer_bytes_max. Throws unreadable_value if a value cannot be read.
search_result run_searches(const search_job& job, search::workspace& space,
                           const std::function<std::chrono::steady_clock::time_point()>& now,
                           std::vector<search_hit>& all_hits);

/// Returns the answer to a request whose search `number` has failed. If the request has several searches, the
/// error's `part` says which one it was; see failure_of_search().
search_result failure_in(const search_request& asked, std::size_t number, search_result failed);

} // namespace troupe
