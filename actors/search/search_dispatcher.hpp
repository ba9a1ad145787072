#pragma once

// Takes each search through its steps: it waits until the index is fresh enough, has its query embedded,
// waits at the gate, and goes to search_workers. Permissions and the model are checked again when the gate
// lets it in.

#include "actors/search/index_follower.hpp"
#include "actors/search/query_embedding.hpp"
#include "actors/search/search_workers.hpp"
#include "actors/search/version_history.hpp"

namespace troupe {

class search_dispatcher {
public:
  /// `embedder` embeds queries with indexer_options::model; it may be null.
  search_dispatcher(indexer_context& context, index_follower& follower, storage_actor storage,
                    embed_worker_actor embedder);

  /// Takes new searches, and lets them wait until the index has, for their keys, reached the log index of the
  /// batch, and any `min_revision` and vectors that they ask for. A search with a cursor skips that wait.
  /// Invalid searches are answered at once, and others are refused as overloaded if too many wait. Also
  /// passes the permissions of the batch to the follower, calls its note_search(), and gives each search
  /// without `now_ms` the present Unix time.
  void accept(search_batch& batch);
  /// Lets the searches go on for which the index is fresh enough now. Does nothing while the index is being
  /// built, or while index_follower::is_refreshing().
  void run_ready();
  /// Fails or refuses the waiting searches whose deadline has passed, lets those go on that need not wait any
  /// longer, and drops expired cursors.
  void on_tick();
  /// Limits the caches of the search workers to the room that node_memory gives them, or to 0 while there is
  /// no complete index. Call it about once a second.
  void trim_caches();
  /// Returns whether searches wait for the index to become fresh enough. Those at the gate do not count.
  bool searches_wait() const { return pending_.size() != 0; }

private:
  using search_ptr = std::shared_ptr<running_search>;

  std::int64_t unix_ms() const;
  /// Refuses the search and returns true if the indexes are given up for lack of memory.
  bool lacks_memory(const routed_search& s) const;
  /// Refuses the search as timed out and returns true if its deadline has passed.
  bool is_overdue(routed_search& s) const;
  /// Schedules an early tick while searches wait, for the index or at the gate, because a deadline may pass
  /// before the ticker's next one. Does nothing if one is on its way, or if own ticks are turned off.
  void want_tick();

  /// Goes on with a request for which the index is fresh enough: queues a listing, answers a probe, or has
  /// the models of a search chosen. Fails the request if its deadline has passed. Unless it is a listing,
  /// refuses it if memory is lacking.
  void run(routed_search s);
  /// Hands the search to query_embedding. That reads its engines, so this waits while the index worker has
  /// one of them. Puts the search back among the pending ones if the index is not ready or
  /// waits_for_rebuild(); it fails instead if too many are pending.
  void choose_models(const search_ptr& running);
  /// Answers a readiness probe with the progress of fetching. A probe reads no part, so that it neither waits
  /// for a collection nor holds one up.
  void answer_probe(const routed_search& s) const;
  /// Returns whether the search has to wait for the rebuild of a collection: because that changes its model,
  /// or because the former engine lacks what the search needs, as when the collection was not indexed before.
  /// A stale search without `min_revision` waits only in the first case.
  bool waits_for_rebuild(const routed_search& s) const;
  /// Sends a listing, with a warning for each collection with a model of its own that the nodes have to run,
  /// and for which this node has no worker.
  void send_listing(const routed_search& s, collection_listing listing) const;

  /// Queues the request at the gate, or refuses it as overloaded if the gate is full. With `mistyped_of`, the
  /// worker only finds the mistyped words of that query; see search_job.
  void queue(const search_ptr& s, std::optional<std::size_t> mistyped_of = {});
  /// Checks a request that the gate has let in, completes its job and hands that to `workers_`. Returns
  /// false, without a worker, if the request was answered or waits for the index again. A job that is refused
  /// a turn begins again as a slow one, unless its deadline has passed.
  bool begin(const search_ptr& s, search_job job);
  /// Checks that the index is ready and the caller may list collections, and notes in the job whether the
  /// caller sees all of them. Returns false if it has answered the request instead.
  bool prepare_listing(const routed_search& s, search_job& job) const;
  /// Checks the permissions and may_search(), and puts the hits for a cursor into the job. Returns false if
  /// the request was answered, or waits for the index again.
  bool prepare_search(running_search& s, search_job& job);
  /// Returns whether the search can run now. Refuses it if memory is lacking or its model has changed. Puts
  /// it back among the pending searches if it has to wait for a rebuild, or for keys that it did not read
  /// before; it fails instead if too many wait or the index was started over. A cursor is never put back.
  bool may_search(running_search& s);
  /// Returns the kept results for the request's cursor, with only the hits of the next page. Returns null if
  /// the cursor is unknown or expired, if it was made for another party or other readable values, if the
  /// signed token that read the last page has ended, or if the passages of a hit refer to embedded fields
  /// that have changed since. Any use of a known cursor restarts the time for which its results are kept.
  std::shared_ptr<const kept_results::entry> page_of(const routed_search& s,
                                                     const storage::access_rights& rights);
  /// If the results of the request's cursor are not kept here, replaces the request by the search that the
  /// cursor holds, if any. Returns a refusal if that search is not within the request's prefix and
  /// collection.
  std::optional<search_result> resume_unless_kept(search_request& request);
  /// Returns the cursor that follows a page of kept results, or none after the last. After a first page,
  /// keeps all hits for this party and these readable keys. If the hits were evicted meanwhile, the page
  /// still gets a cursor, whose use then fails.
  std::string cursor_of_kept(const routed_search& s, party_id party, key_ranges readable,
                             search_job_end& end);
  /// Goes on with the page that a job has found. It is sent unless some of its search's matches were written
  /// since the page before; then a further job has to tell first that none of them has moved.
  void check_page(const search_ptr& s, party_id party, key_ranges readable, search_job_end& end);
  /// Sends a page, with a cursor if more hits follow. Precondition: `end` has a page.
  void send_page(const routed_search& s, party_id party, key_ranges readable, search_job_end& end);

  indexer_context& context_;
  const indexer_options& options_;
  index_follower& follower_;
  search_freshness freshness_{context_, follower_.access()};
  search_answers answers_{context_, follower_.access(), freshness_};
  query_embedding queries_;
  search_workers workers_;
  pending_searches pending_;
  kept_results kept_;
  version_history history_;
  std::int64_t own_tick_due_ms_ = 0;
  bool has_several_ = false; ///< run_ready() lets several searches go on, which workers can run side by side
};

} // namespace troupe
