#pragma once

#include "actors/messages/embedder_messages.hpp"
#include "command/limits.hpp"
#include "search/documents/index_scope.hpp"

#include <functional>

namespace troupe {

struct embedder_options {
  /// The model that the configuration file names. Unless model_keeper objects, the leader makes it the
  /// cluster's model or, if it has an alias, that of the collections which name the alias.
  embedding_model model;
  /// Whether this model may replace vectors that clients brought or a later version of itself, and whether
  /// provider `none` may replace a model.
  bool replace = false;
  /// True if the model is a default that nobody has chosen. A cluster that has data or another model then
  /// stays as it is.
  bool only_for_new_cluster = false;
  /// True if the cluster forms in this run of the node. It then counts as new even if writes come before its
  /// model.
  bool cluster_is_new = false;
  search::index_scope scope; ///< values outside it are skipped
  /// The most values in one batch, before embedding_pace::batch_scale() multiplies it.
  std::size_t batch_values = 16;
  /// The most bytes of values in one batch, scaled likewise. A single larger value is a batch of its own.
  std::size_t batch_bytes = std::size_t{256} << 10;
  /// The most parallel requests into which a batch is divided. See embedding_pace::threads().
  std::size_t threads = 1;
  /// A value that the model has refused this many times under one leader is marked as failed.
  unsigned tries_max = 5;
  std::int64_t pause_ms = 1'000; ///< after an outage, a refusal, or a batch that was not applied
  /// The most writes that may wait for their vectors before they are proposed (`embed=sync`).
  std::size_t sync_writes_max = 1'024;
  /// The most bytes of all these writes. Each counts twice the size of its command, to cover its texts.
  std::size_t sync_bytes_max = std::size_t{32} << 20;
  /// The most values with a text to embed in one such write, including those whose vectors are reused.
  std::size_t sync_texts_max = 256;
  /// Such a write is refused if its command, with the vectors, is larger than this.
  std::size_t command_bytes_max = limits::command_bytes_max;
  /// Returns the node's steady clock in milliseconds. If it is null, the time is that of the last tick.
  std::function<std::int64_t()> now_ms = {};
  /// While values wait, the embedder sends itself ticks, at most one in this time, so that one tick a second
  /// from outside is enough. 0: it sends none. Any other value needs `now_ms`.
  std::int64_t own_tick_ms = 0;
  /// Is called when the workers have answered a whole batch, before that is proposed. Gets the numbers of
  /// values that were embedded and that were given up, and the time that embedding took. Must not block.
  std::function<void(std::uint64_t embedded, std::uint64_t failed, double seconds)> report =
      [](std::uint64_t, std::uint64_t, double) {};
  /// The workers that embed writes before they are proposed, one for each model. The embedder adds the one
  /// for `model`, if it has one.
  std::vector<model_worker> write_workers = {};
  std::string model_advice = {}; ///< appended to the refusal of a write without a model, if `model` is none
};

} // namespace troupe
