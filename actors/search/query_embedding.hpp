#pragma once

// Chooses the model of each search by meaning, and has its query embedded. A search that allows it falls back
// to words if the model cannot be asked.

#include "actors/search/search_answers.hpp"
#include "actors/search/search_job.hpp"
#include "search/engine/model_choice.hpp"

namespace troupe {

class query_embedding {
public:
  using search_ptr = std::shared_ptr<running_search>;
  /// Takes a search whose queries are embedded. With a number, a worker first has to find the mistyped words
  /// of that query, and embed() is called with them.
  using queue_function = std::function<void(const search_ptr&, std::optional<std::size_t> mistyped_of)>;

  /// `embedder` runs the cluster's model, and may be null. The references have to live as long.
  query_embedding(indexer_context& context, const storage::access_table& access,
                  const search_answers& answers, embed_worker_actor embedder, queue_function queue);

  /// Ends with an answer to the search, or by queueing it. It reads the engines of the search.
  void begin(const search_ptr& s);
  /// Goes on with the query of this number, whose mistyped words are known now.
  void embed(const search_ptr& s, std::size_t number, std::vector<search::mistyped_word> mistyped);
  /// Returns true, after refusing the search, if its queries were embedded for models that no longer apply.
  bool refuse_if_model_changed(const running_search& s) const;
  /// Whether this node can embed with the model.
  bool has_model(const embedding_model& model) const { return bool{worker_for(embedders_, model)}; }

private:
  /// Finds the model of a search. Returns a failure if this node cannot answer it.
  std::optional<search_result> choose_model(running_search& s, std::size_t number) const;
  search::model_choice model_for(const routed_search& s, std::size_t number) const;
  bool meets_no_vector(const routed_search& s, std::size_t number) const;
  /// Embeds the queries that have no vector, one after the other, and then queues the search.
  void embed_all(const search_ptr& s);
  void use_embedding(const search_ptr& s, std::size_t number, embedded_texts& made);
  /// Goes on by words if the search allows that, or else refuses it.
  void without_model(const search_ptr& s, std::size_t number, std::string why, std::uint32_t retry_after_ms);

  indexer_context& context_;
  const storage::access_table& access_;
  const search_answers& answers_;
  queue_function queue_;
  std::vector<model_worker> embedders_;
  std::map<embed_worker_actor, std::size_t> embedding_queries_; ///< how many each worker has
};

} // namespace troupe
