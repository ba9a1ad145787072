#pragma once

// Takes each search through its steps: it waits until the index is fresh enough, has its query embedded,
// waits at the gate, and goes to a worker. Permissions and the model are checked again after each wait.

#include "actors/search/index_follower.hpp"
#include "actors/search/search_freshness.hpp"
#include "actors/search/search_workers.hpp"
#include "search/engine/model_choice.hpp"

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

  void send(const routed_search& s, decltype(answer::body) body) const;
  void fail(const routed_search& s, search_result why) const;
  void refuse_overload(const routed_search& s, std::string why, std::uint32_t retry_after_ms) const;
  /// Null: the search is not allowed, and was refused.
  const storage::access_rights* rights_for(const routed_search& s) const;
  /// True: it was refused.
  bool lacks_memory(const routed_search& s) const;
  bool model_has_changed(const running_search& s) const;
  bool is_overdue(routed_search& s) const;
  void want_tick();

  void run(routed_search s);
  void choose_models(const search_ptr& running);
  void answer_probe(const routed_search& s) const;
  /// Whether it has to wait for a collection that was not indexed before, or had another model.
  bool waits_for_rebuild(const routed_search& s) const;
  void send_listing(const routed_search& s, collection_listing listing) const;
  /// Finds the model of a search, and returns why this node cannot answer it; nothing: it can, if need be
  /// after embedding the query.
  std::optional<search_result> choose_model(running_search& s, std::size_t number) const;
  search::model_choice model_for(const routed_search& s, std::size_t number) const;
  bool meets_no_vector(const routed_search& s, std::size_t number) const;

  /// Embeds the queries that have no vector, one after the other, and searches.
  void embed_and_run(const search_ptr& s);
  void embed(const search_ptr& s, std::size_t number, std::vector<search::mistyped_word> mistyped);
  void use_embedding(const search_ptr& s, std::size_t number, embedded_texts& made);
  /// Goes on by words if the search allows that, or else refuses it.
  void without_model(const search_ptr& s, std::size_t number, std::string why, std::uint32_t retry_after_ms);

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
  std::vector<model_worker> embedders_;
  search_workers workers_;
  pending_searches pending_;
  kept_results kept_;
  std::map<embed_worker_actor, std::size_t> embedding_queries_; ///< that each one has
  std::int64_t own_tick_due_ms_ = 0;
};

} // namespace troupe
