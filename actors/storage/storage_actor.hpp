#pragma once

// The actor around the state machine: applies entries, answers reads and provides read views. Its state
// depends only on the log.
//
// Each turn does a bounded amount of work. What cannot be divided, such as one costly entry, is a long job:
// the side worker does it, and this actor handles no message until it is done.

#include "actors/answer_collector.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/storage/entry_applier.hpp"
#include "actors/storage/event_reader.hpp"
#include "actors/storage/pending_hashes.hpp"
#include "actors/storage/state_followers.hpp"
#include "actors/storage/storage_options.hpp"
#include "actors/storage/storage_reads.hpp"
#include "storage/snapshots/read_view.hpp"
#include "storage/state/state_machine.hpp"

#include <caf/all.hpp>

#include <array>
#include <map>
#include <memory>
#include <optional>

namespace troupe {

struct storage_state {
  static inline const char* name = "storage";

  struct held_read_view {
    storage::read_view view;
    deadline lease_end;
  };
  /// What a long job may use. The job shares it, because the actor may be ended while the job runs.
  struct parts {
    parts(storage_options with, std::shared_ptr<storage::state_machine> state, storage_reads::outbox out);

    storage_options options;
    std::shared_ptr<storage::state_machine> machine;
    answer_collector answers;
    pending_hashes hashes;
    entry_applier entries{options, *machine, hashes};
    storage_reads reads;
    std::map<std::uint64_t, held_read_view> read_views; ///< at most storage::read_views_max
  };
  /// Whether the actor has sent itself this message, and not handled it yet.
  struct sent_steps {
    bool apply = false;
    bool read = false;
    bool hash = false;
    bool compaction = false;
    std::array<bool, storage::watch_kinds> events = {};
  };

  std::shared_ptr<parts> own;
  std::optional<state_followers> followers;
  std::vector<event_reader> events; ///< the requests of each watch hub
  caf::strong_actor_ptr raft;       ///< that has sent entries or reads, or ordered a hash
  sent_steps sent;
  std::size_t compactions_owed = 0; ///< by the ticks that came during a long job
  std::uint64_t last_read_view = 0;
  std::int64_t now_ms = 0; ///< time of the last tick
};
using storage_pointer = storage_actor::stateful_pointer<storage_state>;

storage_actor::behavior_type storage_behavior(storage_pointer self,
                                              std::shared_ptr<storage::state_machine> machine,
                                              storage_options options);

} // namespace troupe
