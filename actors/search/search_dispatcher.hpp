#pragma once

// Takes each search through its steps: it waits until the index is fresh enough, has its query embedded,
// waits at the gate, and goes to a worker. Permissions and the model are checked again after each wait.

#include "actors/search/index_follower.hpp"
#include "actors/search/query_embedding.hpp"
#include "actors/search/search_workers.hpp"

namespace troupe {

class search_dispatcher {
public:
  /// `embedder` embeds queries; it may be null.
  search_dispatcher(indexer_context& context, index_follower& follower, embed_worker_actor embedder);

  void accept(search_batch& batch);
  /// Lets the searches go on for which the index is fresh enough now.
  void run_ready();
  void on_tick();
  /// Call about once a second.
  void trim_caches();
  bool searches_wait() const { return pending_.size() != 0; }

private:
  using search_ptr = std::shared_ptr<running_search>;

  /// True: it was refused.
  bool lacks_memory(const routed_search& s) const;
  bool is_overdue(routed_search& s) const;
  void want_tick();

  void run(routed_search s);
  void choose_models(const search_ptr& running);
  void answer_probe(const routed_search& s) const;
  /// Whether it has to wait for a collection that was not indexed before, or had another model.
  bool waits_for_rebuild(const routed_search& s) const;
  void send_listing(const routed_search& s, collection_listing listing) const;

  /// `mistyped_of` as in search_job.
  void queue(const search_ptr& s, std::optional<std::size_t> mistyped_of = {});
  bool begin(const search_ptr& s, search_job job);
  /// Each completes the job, or returns false if the request was answered, or waits for the index again.
  bool prepare_listing(const routed_search& s, search_job& job) const;
  bool prepare_search(running_search& s, search_job& job);
  /// False: the search was answered, or waits for the index again.
  bool may_search(running_search& s);
  std::shared_ptr<const kept_results::entry> page_of(const search_request& request,
                                                     const storage::access_rights& rights);
  void send_page(const routed_search& s, user_id user, key_ranges readable, search_job_end& end);

  indexer_context& context_;
  const indexer_options& options_;
  index_follower& follower_;
  search_freshness freshness_{context_, follower_.access()};
  search_answers answers_{context_, follower_.access(), freshness_};
  query_embedding queries_;
  search_workers workers_;
  pending_searches pending_;
  kept_results kept_;
  std::int64_t own_tick_due_ms_ = 0;
};

} // namespace troupe
