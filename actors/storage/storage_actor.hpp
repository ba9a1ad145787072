#pragma once

// The actor around the state machine: applies entries, answers reads and provides read views. Its state
// depends only on the log.

#include "actors/answer_collector.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/refusal_audit.hpp"
#include "actors/storage/event_reader.hpp"
#include "actors/storage/paged_reads.hpp"
#include "actors/storage/pending_counts.hpp"
#include "actors/storage/pending_hashes.hpp"
#include "actors/storage/value_reader_actor.hpp"
#include "actors/storage/waiting_reads.hpp"
#include "messages/known_cluster.hpp"
#include "storage/snapshots/read_view.hpp"
#include "storage/state/state_machine.hpp"

#include <caf/all.hpp>

#include <map>
#include <memory>
#include <optional>

namespace troupe {

class value_cache;

struct storage_options {
  incarnation_t incarnation; ///< this process, whose proposals are answered here
  /// A read view is closed after this long without a request for it.
  std::int64_t read_view_lease_ms = 60'000;
  std::size_t compaction_work = 20'000; ///< versions to free per tick
  std::size_t events_work = 5'000;      ///< versions that a turn visits to find old changes for watchers
  std::size_t count_work = storage::range_count::usual_work; ///< of one step of a count
  /// Informed when the log contains an entry that only a later version can apply.
  supervisor_actor supervisor = {};
  std::shared_ptr<known_cluster> cluster = std::make_shared<known_cluster>(); ///< is told the applied term
  std::function<void()> started = [] {};    ///< called on the actor's thread
  std::shared_ptr<value_cache> values = {}; ///< of the state; null: all are in memory
  std::vector<value_reader> readers = {};   ///< at least one if there are `values`
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
};

struct storage_state {
  static inline const char* name = "storage";

  struct held_read_view {
    storage::read_view view;
    deadline lease_end;
  };

  struct waiting_changes {
    caf::typed_response_promise<storage::change_batch> promise;
    changes_request what;
  };
  struct waiting_pending {
    caf::typed_response_promise<pending_values> promise;
    pending_request what;
  };

  storage_options options;
  std::shared_ptr<storage::state_machine> machine;
  waiting_reads waiting;
  pending_counts counts;
  paged_reads pages;
  bool count_step_sent = false;
  pending_hashes hashes;
  bool hash_step_sent = false;
  caf::strong_actor_ptr raft; ///< that has ordered a hash, or sent a renewal
  answer_collector answers;
  refusal_audit denials;
  std::map<std::uint64_t, held_read_view> read_views; ///< at most storage::read_views_max
  std::int64_t log_time_ms = 0;                       ///< as raft last said
  event_reader events;                                ///< requests of the watch hub
  bool prepare_sent = false;
  std::optional<waiting_changes> changes;         ///< the waiting request of the indexer
  std::map<std::string, waiting_pending> pending; ///< the waiting request of each embedder, by its alias
  bool stopped = false; ///< an entry of a later version was reached; nothing after it may be applied
  std::uint64_t last_read_view = 0;
  std::int64_t now_ms = 0; ///< time of the last tick
};
using storage_pointer = storage_actor::stateful_pointer<storage_state>;

/// The facts that Raft and status reports need.
storage_facts facts_of(const storage::state_machine& m);

storage_actor::behavior_type storage_behavior(storage_pointer self,
                                              std::shared_ptr<storage::state_machine> machine,
                                              storage_options options);

} // namespace troupe
