#pragma once

// Translates [search] and [embedding] of the cluster file into options for the search actors.

#include "actors/search/embed_worker_actor.hpp"
#include "actors/search/embedder_actor.hpp"
#include "actors/search/indexer_actor.hpp"
#include "command/write_warnings.hpp"
#include "config/config.hpp"
#include "messages/known_cluster.hpp"
#include "node/open_data.hpp"
#include "search/engine/passage_review.hpp"

#include <variant>

namespace troupe {

struct model_setup {
  embedder_options embedder;
  /// Worker that embeds queries.
  embed_worker_options queries;
  /// Worker for writes that are embedded before they are proposed (embed=sync).
  embed_worker_options writes;
  /// Worker for values that the leader embeds after commit; its thread has the lowest priority.
  embed_worker_options background;
  std::function<void()> end_pauses = [] {};
  std::optional<search::model_passages> passages; ///< none: the nodes do not run the model
};

struct search_setup {
  std::vector<model_setup> models; ///< that of [embedding], and then the named ones
  indexer_options indexer;
};

/// Warns of values that this node's text index will not take, or that a model will not read to their end.
write_reviewer reviewer_of(const config::search_settings& s, const search_setup& setup,
                           std::shared_ptr<const known_cluster> cluster);

/// Fails when a model that this node has to run cannot be opened.
std::variant<search_setup, cannot_start> prepare_search(const config::node_config& config);

} // namespace troupe
