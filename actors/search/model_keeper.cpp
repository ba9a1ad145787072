#include "actors/search/model_keeper.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// Whether the model of the cluster file would drop vectors that only clients can make again, or all vectors
/// without a replacement, and the file does not allow it.
bool would_lose(const embedder_options& o, const embedding_model& now) {
  return !o.replace && now.provider != embedding_provider::none &&
         (now.provider == embedding_provider::client || o.model.provider == embedding_provider::none);
}

bool keeps_its_model(const embedder_options& o, const pending_values& p) {
  const bool is_new = o.cluster_is_new || p.revision == revision_t{};
  return o.only_for_new_cluster && (!is_new || p.embedding.model.provider != embedding_provider::none);
}

/// For an alias: the model of a collection that has another one than the configuration, if there is any.
storage::embedding_state model_in_force(const embedding_model& own, const pending_values& p) {
  if (own.alias.empty()) return p.embedding;
  storage::embedding_state now{storage::embedded_by(p.embedding.id, p.collections), own};
  for (const auto& row : p.collections.rows())
    if (const auto& model = row->settings.model; model && model->alias == own.alias && model != own)
      now.model = *model;
  return now;
}

} // namespace

void model_keeper::say_model_is_kept(const embedding_model& now) {
  if (std::exchange(said_kept_, true)) return;
  if (now.provider == embedding_provider::none)
    spdlog::info("embedding: this cluster has data and no model, and stays so; for semantic search, set "
                 "[embedding] model_dir in a configuration file");
  else
    spdlog::warn(
        "embedding: the cluster keeps its model \"{}\" and its vectors; this node embeds nothing until "
        "[embedding] in a configuration file names a model",
        now.name);
}

bool model_keeper::must_keep(const embedding_model& now, bool has_vectors, std::int64_t now_ms) {
  // While nodes are upgraded, leaders of both versions would embed everything again and again.
  const bool is_later = !options_.replace && is_earlier_version(options_.model, now);
  const bool is_allowed = !is_later && !would_lose(options_, now);
  if (is_allowed && !(has_vectors && is_disputed_)) return false;
  if (now_ms < next_warning_ms_) return true;
  next_warning_ms_ = now_ms + 60'000;
  if (is_allowed)
    spdlog::warn("embedding: this node names \"{}\" with its settings, and the vectors of \"{}\" stay until "
                 "all voters do; "
                 "`troupe status` says which differ",
                 options_.model.name, now.name);
  else if (is_later)
    spdlog::warn("embedding: the cluster's model is \"{}\", which this node does not know yet; nothing is "
                 "embedded until a node of the later version is the leader",
                 now.name);
  else if (options_.model.provider == embedding_provider::none)
    spdlog::error(
        "embedding: the cluster has vectors of \"{}\" and this node has no model; they are kept and "
        "nothing is embedded, unless [embedding] says replace = true{}",
        now.name, options_.model_advice);
  else
    spdlog::error("embedding: the cluster has vectors of \"{}\" and this node's configuration file names "
                  "\"{}\"; they are kept and nothing is embedded, unless [embedding] says replace = true",
                  now.name, options_.model.name);
  return true;
}

model_keeper::step model_keeper::compare_with(const pending_values& state, std::int64_t now_ms) {
  level_ = state.level;
  const auto now = model_in_force(own(), state);
  collections_ = state.collections;
  id_ = now.id;
  agrees_ = now.model == own();
  if (agrees_) return step::embed;
  if (keeps_its_model(options_, state)) {
    say_model_is_kept(now.model);
    return step::wait;
  }
  const bool has_vectors = state.has_embeddings && now.model.provider != embedding_provider::none;
  if (must_keep(now.model, has_vectors, now_ms)) return step::wait;
  if (options_.model.has_text_settings() && state.level < feature_level_floor) return step::wait_briefly;
  in_force_ = now.model;
  return has_vectors && options_.model.nodes_make_vectors() ? step::try_first : step::propose;
}

embedding_model model_keeper::announce() const {
  if (in_force_.provider == embedding_provider::none)
    spdlog::info("embedding: setting the cluster's model to \"{}\"", options_.model.name);
  else if (!in_force_.alias.empty())
    spdlog::warn("embedding: the model {} becomes \"{}\" (was \"{}\"); its collections are embedded again",
                 in_force_.alias, options_.model.name, in_force_.name);
  else
    spdlog::warn("embedding: the cluster's model becomes \"{}\" (was \"{}\"); all values are embedded again",
                 options_.model.name, in_force_.name);
  return own();
}

} // namespace troupe
