#pragma once

#include "actors/messages/storage_messages.hpp"
#include "actors/search/embedder_options.hpp"

namespace troupe {

/// Compares the model of the leader's configuration with the replicated one, decides whether to replace that,
/// and logs why.
class model_keeper {
public:
  enum class step : std::uint8_t {
    embed,        ///< The two agree.
    propose,      ///< The configured model is to be proposed.
    try_first,    ///< It would drop vectors, so it is to be proposed once it has embedded a text.
    wait,         ///< The cluster keeps another model for now.
    wait_briefly, ///< A new cluster is about to reach the feature level that the model needs.
  };

  explicit model_keeper(const embedder_options& options) : options_(options) {}

  /// Returns what the embedder has to do next, given the storage actor's answer to its request for values.
  /// Remembers the model id and the collections of that answer. The model of an alias is compared with that
  /// of the collections which use the alias.
  step compare_with(const pending_values& state, std::int64_t now_ms);
  /// Logs that the configured model replaces the one of the last comparison, and returns the former.
  embedding_model announce() const;
  /// While some voter is not known to name the configured model, that drops no vectors.
  void set_disputed(bool disputed) { is_disputed_ = disputed; }
  bool is_disputed() const { return is_disputed_; }
  /// Forgets the last comparison. Call it when the leadership changes.
  void forget() {
    id_ = {};
    agrees_ = false;
  }

  // These are as compare_with() has last seen them. For a model with an alias, id() is
  // storage::embedded_by().
  model_id id() const { return id_; }
  const collection_table& collections() const { return collections_; }
  feature_level level() const { return level_; }
  /// Returns the configured model as it is at that level.
  embedding_model own() const { return options_.model.at_level(level_); }
  /// Returns whether storage may hold the next request for values until there is one. The first request must
  /// not wait, because its answer says which model the cluster has. Nor must a request after an answer with
  /// another model, since the configured one may have to be proposed again, also when the level rises. It may
  /// wait, though, if no model is configured and none has been seen.
  bool may_wait_for_values() const {
    return (agrees_ && own() == options_.model) ||
           (!id_ && options_.model.provider == embedding_provider::none);
  }

private:
  /// Returns whether the cluster's model `now` has to stay, and logs why at most once a minute. Without
  /// embedder_options::replace it stays if it is a later version of the configured model, if its vectors come
  /// from clients, or if the configuration would leave the cluster without a model. In any case it stays if
  /// it `has_vectors` while the configured model is disputed.
  bool must_keep(const embedding_model& now, bool has_vectors, std::int64_t now_ms);
  /// Logs once that a default model does not replace the cluster's model `now`, which may be none.
  void say_model_is_kept(const embedding_model& now);

  const embedder_options& options_;
  model_id id_;
  collection_table collections_;
  feature_level level_ = feature_level_first;
  embedding_model in_force_;
  bool agrees_ = false;
  bool is_disputed_ = false;
  bool said_kept_ = false;
  std::int64_t next_warning_ms_ = 0;
};

} // namespace troupe
