#pragma once

#include "actors/messages/side_worker_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/storage/value_reader_actor.hpp"
#include "messages/known_cluster.hpp"
#include "storage/state/work.hpp"

#include <functional>
#include <memory>
#include <vector>

namespace troupe {

class value_cache;

/// The settings of the storage actor. A *turn* is its handling of one message; work is counted as in
/// storage/state/work.hpp.
struct storage_options {
  incarnation_t incarnation; ///< of this process; only the results of its own proposals are reported
  /// A read view is closed after this long without a request for it.
  std::int64_t read_view_lease_ms = 60'000;
  std::size_t compaction_work = 20'000; ///< versions to free per tick
  std::size_t events_work = 5'000;      ///< versions that a turn visits to find old changes for watchers
  /// The most work of the entries that one turn applies. An entry that needs more is applied by itself, as a
  /// long job.
  storage::work_t apply_work = 2'000'000;
  /// The work of one step of a read. A turn begins further reads until it has spent `read_steps` times as
  /// much.
  storage::work_t read_work = 250'000;
  std::size_t read_steps = 4;
  /// Runs the long jobs, which cannot be divided into short turns. Null: the storage actor has a thread of
  /// its own, and runs them there.
  side_worker_actor side_worker = {};
  /// Is told to stop the node when the log has an entry that only a later version can apply, or when a value
  /// on disk cannot be read outside of a client's read.
  supervisor_actor supervisor = {};
  std::shared_ptr<known_cluster> cluster = std::make_shared<known_cluster>(); ///< is told the applied term
  std::function<void()> started = [] {};    ///< called once on the actor's thread, when it starts
  std::shared_ptr<value_cache> values = {}; ///< the state's values on disk; null: all are in memory
  std::vector<value_reader> readers = {};   ///< at least one if there are `values`
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
};

} // namespace troupe
