#pragma once

#include "actors/messages/embedder_messages.hpp"
#include "command/limits.hpp"
#include "search/documents/index_scope.hpp"

#include <functional>

namespace troupe {

struct embedder_options {
  embedding_model model; ///< of the cluster file; the leader makes it the cluster's model
  /// Whether this model may replace vectors that clients brought, and whether provider `none` may replace a
  /// model.
  bool replace = false;
  /// Nobody has chosen this model, so a cluster that has data or another model stays as it is.
  bool only_for_new_cluster = false;
  bool cluster_is_new = false; ///< it forms in this run; the first writes may come before its model
  search::index_scope scope;   ///< values outside it are skipped
  std::size_t batch_values = 16;
  std::size_t batch_bytes = std::size_t{256}
                            << 10; ///< of values in one batch; a single larger value is a batch
  /// Into so many requests a batch may be divided; it then has that many times the values and bytes.
  std::size_t threads = 1;
  /// A value that was tried alone and refused this many times is marked as failed.
  unsigned tries_max = 5;
  std::int64_t pause_ms = 1'000;       ///< after an outage, a refusal, or a batch that was not applied
  std::size_t sync_writes_max = 1'024; ///< writes that are being embedded before they are proposed
  std::size_t sync_bytes_max = std::size_t{32} << 20; ///< commands and texts of all these writes
  std::size_t sync_texts_max = 256;              ///< of one such write
  std::size_t command_bytes_max = limits::command_bytes_max;
  /// The node's steady clock in milliseconds; null: the time is that of the last tick.
  std::function<std::int64_t()> now_ms = {};
  /// While values wait, it sends itself ticks at most so often; then a tick a second is enough. 0: it does
  /// not.
  std::int64_t own_tick_ms = 0;
  /// Receives the outcomes of a batch and how long it took; must not block.
  std::function<void(std::uint64_t embedded, std::uint64_t failed, double seconds)> report =
      [](std::uint64_t, std::uint64_t, double) {};
  std::vector<model_worker> write_workers =
      {};                        ///< for writes that wait for their vectors; the embedder adds its own
  std::string model_advice = {}; ///< It ends the refusal of a write that lacks a model.
};

} // namespace troupe
