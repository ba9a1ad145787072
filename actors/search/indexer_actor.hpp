#pragma once

// The indexer: a search engine that follows this node's key space. It fetches the changes after the log index
// that it has reached, and indexes them in bounded steps, each collection at its own pace. All but light
// searches run in workers that it starts, an index worker makes the long changes, and a saver writes the
// index to disk.

#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/indexer_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "actors/search/index_backlog.hpp"
#include "base/file.hpp"
#include "messages/turn_times.hpp"
#include "search/engine/catalog.hpp"

#include <caf/all.hpp>

#include <functional>
#include <memory>
#include <string>

namespace troupe {

/// The work of a reader's turn (search/documents/pace.hpp).
struct reader_turns {
  std::int64_t first = 2'000'000; ///< enough for most searches
  std::int64_t further = 2'000'000;
  std::int64_t saver = 4'000'000;
  /// A search with less than this work is light, and the indexer may run it without a worker. That must not
  /// block, so it is 0 if values are on disk.
  std::int64_t light = 0;
};

struct indexer_options {
  search::index_scope scope;
  std::optional<search::text_settings> text = search::text_settings{};
  search::analyzer_settings rule_words = {}; ///< for the rules of collections, without `text`
  bool vectors = true;                       ///< keep a vector index when the cluster has a model
  /// Dimension and metric come from the models.
  search::vector_settings graph = {};
  /// The model of the worker that embeds queries. Queries are embedded only while it is the cluster's model.
  embedding_model model;
  std::vector<model_worker> named_models = {}; ///< likewise, for collections
  std::string model_advice = {};               ///< It ends the refusal of a search that lacks a model.
  std::uint64_t seed = 1;                      ///< of the graph; also of the numbers in cursors
  std::size_t pull_changes = 8'192;            ///< that one request fetches
  std::size_t scan_bytes = 256 * 1024;         ///< of the values in one portion of a scan
  /// Of the changes that one step indexes. If more of a collection wait, the index worker takes them.
  std::size_t step_bytes = 64 * 1024;
  backlog_limits backlog = {};
  file_system* files = nullptr;                ///< null: no index is saved
  std::string vector_file;                     ///< path of the saved vector graph
  std::uint64_t save_after_changes = 1'000;    ///< changed vectors before it is saved again
  std::int64_t save_period_ms = 5 * 60 * 1000; ///< at least, between two saves of the graph
  std::string text_file;                       ///< path of the saved text index; empty: it is not saved
  /// The saved indexes give way if less space is free: the log's reserve and two segments.
  std::uint64_t log_room_bytes = 0;
  std::function<std::uint64_t()> snapshot_bytes = [] { return std::uint64_t{0}; }; ///< of the largest one
  std::function<cluster_id()> cluster = [] { return cluster_id{}; };
  index_t log_end; ///< of this node's log when it started
  /// It reads no value before the log is applied this far. A value that the log deletes may be unreadable.
  index_t log_replayed;
  /// While searches wait, it sends itself ticks so often; then a tick a second is enough. 0: it does not.
  std::int64_t own_tick_ms = 0;
  /// While nobody searches, it pulls changes only so often, and wakes once for many writes. 0: at once.
  std::int64_t rest_ms = 0;
  std::function<void()> on_thread = [] {}; ///< called once on each of its threads, to set the priority
  /// The node's steady clock in milliseconds; null: the time is that of the last tick.
  std::function<std::int64_t()> now_ms = {};
  /// The wall clock, for `now` in searches; null: the steady one.
  std::function<std::int64_t()> unix_ms = {};

  /// Called about once a second; must not block.
  std::function<void(const search_status&, const search::engine::sizes&)> report =
      [](const search_status&, const search::engine::sizes&) {};
  /// Called when this node has applied retry_embeddings; must not block.
  std::function<void()> on_embeddings_retry = [] {};
  /// Called by the workers for each answered search, with the time it took without waiting; must not block.
  std::function<void(search_mode mode, double seconds)> observe = [](search_mode, double) {};
  std::size_t threads = 2; ///< searches that run at a time; see index_gate
  /// Workers and saver have threads of their own. False: they share the scheduler's, and so cannot pause.
  bool own_threads = false;
  reader_turns turns = {};
  std::shared_ptr<turn_record> worker_turns = {}; ///< of the index worker; null: they are not timed
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
  supervisor_actor supervisor = {}; ///< is told of a value that cannot be read

  const std::string& file_of(search::index_kind index) const {
    return index == search::index_kind::text ? text_file : vector_file;
  }
};

class indexer_parts;

struct indexer_state {
  static inline const char* name = "indexer";
  std::shared_ptr<indexer_parts> parts;

  /// For tests that compare indexes; null before the start.
  const search::catalog* index() const;
};
using indexer_pointer = indexer_actor::stateful_pointer<indexer_state>;

/// Starts a worker or the saver, which ends with the indexer, and the indexer with it.
template <class Behavior, class... Arguments>
auto spawn_for_indexer(indexer_pointer self, const indexer_options& options, Behavior behavior,
                       const Arguments&... arguments) {
  return options.own_threads ? self->spawn<caf::detached + caf::linked>(behavior, arguments...)
                             : self->spawn<caf::linked>(behavior, arguments...);
}

/// `worker` embeds queries; null when this node makes no vectors of the options' model. `raft` receives
/// search_reports.
indexer_actor::behavior_type indexer_behavior(indexer_pointer self, indexer_options options,
                                              storage_actor storage, embed_worker_actor worker,
                                              caf::strong_actor_ptr raft);

} // namespace troupe
