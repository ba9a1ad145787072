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
    wait,         ///< The cluster keeps another model for now.
    wait_briefly, ///< A new cluster is about to reach the feature level that the model needs.
  };

  explicit model_keeper(const embedder_options& options) : options_(options) {}

  step compare_with(const pending_values& state, std::int64_t now_ms);
  /// Call when the leadership changes.
  void forget() {
    id_ = {};
    agrees_ = false;
  }

  // These are as compare_with() has last seen them.
  model_id id() const { return id_; }
  const collection_table& collections() const { return collections_; }
  /// The first request for values must not wait for one, because its answer says which model the cluster has.
  /// Nor must a request after an answer with another model, which may be proposed again.
  bool may_wait_for_values() const {
    return agrees_ || (!id_ && options_.model.provider == embedding_provider::none);
  }

private:
  bool must_keep(const embedding_model& now, std::int64_t now_ms);
  void say_level_is_missing(feature_level level, std::int64_t now_ms);
  void say_model_is_kept(const embedding_model& now);

  const embedder_options& options_;
  model_id id_;
  collection_table collections_;
  bool agrees_ = false;
  bool said_kept_ = false;
  std::int64_t next_warning_ms_ = 0;
  std::int64_t next_level_notice_ms_ =
      0; ///< It is 0 until the log has said that the model waits for a level.
};

} // namespace troupe
