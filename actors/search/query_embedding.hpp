#pragma once

// Chooses the model of each search by meaning, and has its query embedded. A search that allows it falls back
// to words if the model cannot be asked.

#include "actors/search/search_answers.hpp"
#include "actors/search/search_job.hpp"
#include "search/engine/model_choice.hpp"

namespace troupe {

/// Belongs to the indexer. A request may have several searches; `number` is the position of one of them, from
/// 0.
class query_embedding {
public:
  using search_ptr = std::shared_ptr<running_search>;
  /// Queues a search at the gate. Without `mistyped_of`, it has all query vectors that it needs, and is ready
  /// to run. With it, a worker only has to find the mistyped words of the query with that number, and embed()
  /// is then called with them.
  using queue_function = std::function<void(const search_ptr&, std::optional<std::size_t> mistyped_of)>;

  /// `embedder` runs indexer_options::model, and may be null. The references must outlive this object.
  query_embedding(indexer_context& context, const storage::access_table& access,
                  const search_answers& answers, embed_worker_actor embedder, queue_function queue);

  /// Chooses the models of the request and has its queries embedded. In the end, which may be later, the
  /// request is queued, refused, or answered with a failure. Reads the engines of the search, so the index
  /// worker must not have them. Precondition: search::changes_model_for() is false for each of its searches.
  void begin(const search_ptr& s);
  /// Sends one query and its mistyped words to the model's worker, and goes on with the next query after the
  /// answer. The model gets the time until the deadline of the search, or half of it if the search may fall
  /// back to words. Calls without_model() if that worker does not answer in time, or if too many queries wait
  /// for it. Precondition: begin() has chosen a model for this query, and has_model() is true for it.
  void embed(const search_ptr& s, std::size_t number, std::vector<search::mistyped_word> mistyped);
  /// Returns true, after refusing the request as overloaded, if its queries were embedded for models that no
  /// longer apply, or if a placeholder vector could now meet other vectors.
  bool refuse_if_model_changed(const running_search& s) const;
  /// Returns whether this node has a worker that embeds with the model.
  bool has_model(const embedding_model& model) const { return bool{worker_for(embedders_, model)}; }

private:
  /// Records in `s` the model that has to embed one query, if any, and resolves `min_similarity=auto` if the
  /// model has a search::calibrated_floor(). Switches the search to words if it browses or has waited for
  /// vectors in vain. Gives it a placeholder vector if it has no vectors to compare its query with. Returns a
  /// failure if an index that it needs is disabled, or if its query needs a vector and there is no single
  /// model that can make one. Otherwise returns nothing.
  std::optional<search_result> choose_model(running_search& s, std::size_t number) const;
  /// Returns search::model_for() of one search, with the caller's present permissions. Its `model` is never
  /// null, even beside a `refusal`, so the refusal has to be checked before a query is embedded. It may also
  /// have a `warning`, and `meets_no_vector` allows a placeholder vector. An unknown caller may read no keys,
  /// and never gets that flag. The result is valid until the index changes.
  search::model_choice model_for(const routed_search& s, std::size_t number) const;
  /// Embeds the queries that still need a vector, one after the other, and then queues the search. A query
  /// for a built-in model first goes to a search worker, which finds its mistyped words. Before any other
  /// model gets a query, the caller's permissions are checked again. If this node cannot run the model, the
  /// search falls back to words or is refused.
  void embed_all(const search_ptr& s);
  /// Handles the model's answer: gives the vector of the first passage to this search and to later ones with
  /// the same model, query, collection, prefix, syntax, `typos` and `as_you_type`, and calls embed_all().
  /// Calls without_model() if the model was unavailable. Fails the request if the model refuses the query or
  /// finds nothing to embed.
  void use_embedding(const search_ptr& s, std::size_t number, embedded_texts& made);
  /// Switches one search to words and goes on, if it allows that fallback. Otherwise refuses the whole
  /// request as overloaded, with `why` and `retry_after_ms`.
  void without_model(const search_ptr& s, std::size_t number, std::string why, std::uint32_t retry_after_ms);

  indexer_context& context_;
  const storage::access_table& access_;
  const search_answers& answers_;
  queue_function queue_;
  std::vector<model_worker> embedders_;
  std::map<embed_worker_actor, std::size_t> embedding_queries_; ///< open queries of each worker
};

} // namespace troupe
