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

struct storage_options {
  incarnation_t incarnation; ///< this process, whose proposals are answered here
  /// A read view is closed after this long without a request for it.
  std::int64_t read_view_lease_ms = 60'000;
  std::size_t compaction_work = 20'000; ///< versions to free per tick
  std::size_t events_work = 5'000;      ///< versions that a turn visits to find old changes for watchers
  /// Of the entries that one turn applies. An entry that is more than this has a turn to itself.
  storage::work_t apply_work = 2'000'000;
  /// Of one step of a read. A turn begins reads until they have taken `read_steps` of these.
  storage::work_t read_work = 250'000;
  std::size_t read_steps = 4;
  /// Does what cannot be divided into short turns. Null: this actor has a thread of its own, and does it
  /// there.
  side_worker_actor side_worker = {};
  /// Informed when the log contains an entry that only a later version can apply.
  supervisor_actor supervisor = {};
  std::shared_ptr<known_cluster> cluster = std::make_shared<known_cluster>(); ///< is told the applied term
  std::function<void()> started = [] {};    ///< called on the actor's thread
  std::shared_ptr<value_cache> values = {}; ///< of the state; null: all are in memory
  std::vector<value_reader> readers = {};   ///< at least one if there are `values`
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
};

} // namespace troupe
