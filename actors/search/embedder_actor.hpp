#pragma once

// The embedder. On the leader it sets the cluster's embedding model and embeds the committed values that have
// no vector yet: oldest first, one batch at a time, proposed through the log as stored embeddings. The list
// of these values is replicated state, so a new leader continues where the old one stopped. On every node the
// embedder embeds the writes that ask for it before they are proposed (embedder_sync.cpp).
//
// Each named model has a further embedder for its stored values, so that no model waits for another.

#include "actors/answer_collector.hpp"
#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/search/suspect_values.hpp"
#include "command/limits.hpp"
#include "search/engine/engine.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>

namespace troupe {

struct embedder_options {
  embedding_model model; ///< of the cluster file; the leader makes it the cluster's model
  /// Whether this model may replace vectors that clients brought, and whether provider `none` may replace a
  /// model.
  bool replace = false;
  /// Nobody has chosen this model, so a cluster that has data or another model stays as it is.
  bool only_for_new_cluster = false;
  bool cluster_is_new = false; ///< it forms in this run; the first writes may come before its model
  search::index_scope scope; ///< values outside it are skipped
  std::size_t batch_values = 16;
  std::size_t batch_bytes = 256 * 1024; ///< of values in one batch; a single larger value is a batch
  /// Into so many requests a batch may be divided; it then has that many times the values and bytes.
  std::size_t threads = 1;
  /// A value that was tried alone and refused this many times is marked as failed.
  unsigned tries_max = 5;
  std::int64_t pause_ms = 1'000;       ///< after an outage, a refusal, or a batch that was not applied
  std::size_t sync_writes_max = 1'024; ///< writes that are being embedded before they are proposed
  std::size_t sync_bytes_max = 32 * 1024 * 1024; ///< commands and texts of all these writes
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
      {}; ///< for writes that wait for their vectors; the embedder adds its own
  std::string model_advice = {}; ///< It ends the refusal of a write that lacks a model.
};

struct embedder_state {
  static inline const char* name = "embedder";

  embedder_options options;
  caf::strong_actor_ptr raft;
  storage_actor storage;
  embed_worker_actor background; ///< for stored values

  bool leads = false;
  /// Counts changes of leadership and failed batches; answers of an earlier epoch are ignored.
  std::uint64_t epoch = 0;
  model_id model;               ///< as last seen
  collection_table collections; ///< likewise, with the values of the batch
  bool has_model = false;       ///< that was the model of the options
  bool said_kept = false;       ///< the log has said that the cluster stays without that model
  bool busy = false;            ///< a batch is being embedded or proposed
  std::int64_t now_ms = 0;
  std::int64_t own_tick_due_ms = 0;
  std::int64_t resume_ms = 0; ///< earliest begin of the next batch
  std::int64_t rest_ms = 0;   ///< how long the embedder gives way after the last batch, if there are writes
  std::size_t threads = 1;    ///< of the next batch: fewer than the options allow while writes need the cores
  bool are_writes = false;    ///< there were some before the last batch
  revision_t written;         ///< the newest write when the last batch began
  std::uint64_t proposed = 0; ///< id of the open request; 0: none
  std::uint64_t last_request = 0;
  suspect_values suspects;
  /// The next batch begins after this value. Set when all up to it are suspects in their pause; else the
  /// batch begins with the oldest value.
  std::pair<revision_t, std::string> skip_to;
  std::int64_t next_warning_ms = 0;
  std::int64_t next_level_notice_ms = 0; ///< 0: the log has not said yet that the model waits for a level
  std::size_t sync_writes = 0;
  std::size_t sync_bytes = 0;
  std::map<embed_worker_actor, std::size_t> sync_load; ///< of those writes, by the model that they wait for
  answer_collector answers;
};
using embedder_pointer = embedder_actor::stateful_pointer<embedder_state>;

/// `foreground` and `background` are null unless this node makes the vectors of the options' model.
embedder_actor::behavior_type embedder_behavior(embedder_pointer self, embedder_options options,
                                                caf::strong_actor_ptr raft, storage_actor storage,
                                                embed_worker_actor foreground, embed_worker_actor background);

/// Embeds the values of the writes, adds the stored embeddings to the commands and sends them to the Raft
/// actor, which answers the sink.
void embed_and_write(embedder_pointer self, embed_writes& batch, const answer_sink_actor& sink);

/// The text of a value that is embedded, or nothing when it is outside the scope, its collection has no
/// vectors, or it holds no text.
std::optional<std::string> text_to_embed(const search::index_scope& scope,
                                         const collection_table& collections, std::string_view key,
                                         std::string_view value, media_type type);
/// The operation that stores the result of an attempt. Precondition: the result is not `unavailable`.
put_embedding_operation embedding_of(std::string key, revision_t mod_revision, model_id model,
                                     const embedding_attempt& a);

} // namespace troupe
