#pragma once

// Messages of the storage actor, the only actor that uses the key space. Local only.

#include "base/deadline.hpp"
#include "base/feature_level.hpp"
#include "messages/lease_times.hpp"
#include "messages/local_message.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"
#include "storage/snapshots/sparse_chunk.hpp"
#include "storage/state/change.hpp"
#include "storage/state/key_ends.hpp"
#include "storage/state/work.hpp"

#include <caf/typed_actor.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace troupe {

namespace storage {
class state_machine;
}

/// For requests that do not wait for a change. The storage actor answers them within one message, so a longer
/// delay means that the node itself is in trouble.
inline constexpr auto storage_timeout = std::chrono::seconds(60);

/// Committed entries, which follow the applied ones without a gap.
struct apply_batch {
  std::vector<entry> entries;
};

/// Facts about the state after a batch.
struct storage_facts {
  index_t applied;
  revision_t revision;
  revision_t compacted;
  std::uint64_t keys = 0;
  std::uint64_t logical_bytes = 0;
  bool memory_alarm = false;
  feature_level level = feature_level_first; ///< the level in force
  bool level_held = false;
  /// As the members of storage::state_machine with these names.
  std::uint64_t history_bytes = 0;
  std::uint64_t history_bytes_ever = 0;
  std::uint64_t sealed_bytes = 0;
  std::uint64_t sessions = 0;
  std::uint64_t idempotency_keys = 0;
  std::uint64_t proposers = 0;
  std::uint64_t proposer_bytes = 0;
  std::uint64_t leases = 0;
  std::optional<std::int64_t> next_end_ms; ///< log time; none: no key ends by itself
  storage::access_table access = {};
  bool newest_may_delete = false;
  revision_t changes_kept_after;
  collection_table collections = {};
  bool has_model = false; ///< The cluster has an embedding model.
  set_archive archive = {};
  std::shared_ptr<const embedding_model> model = {}; ///< of the cluster; may be null if it has none
  bool has_embeddings = false;
};

/// Follows each turn that has applied entries, with the results of those that this process proposed, by
/// proposal_id::number. An apply_batch may take several turns.
struct applied_notice {
  index_t done; ///< the last entry of the turn; facts.applied can be later if a snapshot was installed
  storage_facts facts;
  std::vector<std::pair<std::uint64_t, command_result>> results;
  std::vector<storage::lease_change> leases; ///< that were granted, have changed or have ended
  /// Every lease, in the first notice after a start or an installed snapshot.
  std::optional<std::vector<storage::lease_change>> all_leases = {};
};
struct apply_step {};
struct compaction_step {};

/// Asks how much work these commands would be if they were applied now.
struct work_request {
  std::vector<blob> commands;
  storage::work_t enough = 0; ///< Larger estimates need not be exact.
};
struct work_estimates {
  std::vector<storage::work_t> of_commands;
};

/// Asks for the current facts. They change between batches too, because compaction frees memory in the
/// meantime.
struct facts_request {};

/// Asks for all leases. Changes after the answer come with the notices of later batches.
struct leases_request {};
struct all_leases {
  std::vector<storage::lease_change> leases;
};

/// A read and the address of its answer.
struct routed_query {
  answer_sink_actor sink;
  std::uint64_t id = 0; ///< the caller's request id
  query request;
  deadline due;
  principal caller = {};
  user_id leases_of = {}; ///< of a renewal: whose leases the leader has renewed; 0: those of all users
  std::shared_ptr<const lease_times> times = {}; ///< for the leases of the answer; null: unknown
  bool wait_for_revision = true;                 ///< as in read_request
  /// Run in place of `request`, and answered with a command_result. It only reads.
  std::shared_ptr<const transaction> read_only = {};
  local_options local = {};
  bool is_renewal = false;
  std::shared_ptr<const void> ticket = {}; ///< As long as it exists, the sender knows that the read waits.
};

/// Reads that need a state in which `index` is applied. They wait in the storage actor until it is.
struct query_batch {
  index_t index;
  std::vector<routed_query> queries;
  std::int64_t log_time_ms = 0; ///< now, for what is left of the time of keys; 0: not known
};

struct open_read_view_request {};
/// A read view that the storage actor holds for the requester, until close_read_view or the end of its lease.
struct read_view_opened {
  std::uint64_t number = 0; ///< 0: too many read views are open
  snapshot_meta meta;
  revision_t revision;
  storage::embedding_state embedding;
  collection_table collections = {};
};
struct read_view_pull {
  std::uint64_t number = 0;
};
struct read_view_chunk {
  bool ok = false;   ///< false: the read view's lease has ended
  bool done = false; ///< nothing follows
  storage::sparse_chunk part;
};
struct close_read_view {
  std::uint64_t number = 0;
};
/// Requests the next keys of a read view for a search index (read_view::next_items).
struct read_view_items_pull {
  std::uint64_t number = 0;
};
struct read_view_items {
  bool ok = false;   ///< false: the read view's lease has ended
  bool done = false; ///< nothing follows
  std::vector<storage::key_change> items;
};

/// Requests the changes after a position in the log.
struct changes_request {
  storage::feed_position after;
  model_id model;                             ///< the model the requester knows
  bool wait = false;                          ///< answer only when there are changes or another model
  std::size_t changes_max = 0;                ///< 0: none, only the position (state_machine::changes_after)
  std::optional<key_ranges::range> scan = {}; ///< asks for the first values of this range too
  std::size_t scan_bytes_max = 0;
  index_t settled = {}; ///< as for state_machine::changes_after
};
/// Requests values that wait for their vectors.
struct pending_request {
  model_id model;    ///< the model the requester knows
  bool wait = false; ///< answer only when there are such values or another model
  std::size_t bytes_max = 0;
  revision_t after = {}; ///< only values after (after, key)
  std::string key = {};
  std::vector<std::string> overwritten = {}; ///< asks for pending_values::former
  /// Of the model whose values are wanted. With one, `model` is embedded_by() model and collections.
  std::string alias = {};
};
struct pending_values {
  storage::embedding_state embedding;
  revision_t revision; ///< of the newest write
  /// Oldest first. An empty answer to a waiting request means that the model has changed.
  std::vector<key_value> values;
  feature_level level = feature_level_first; ///< the level in force
  collection_table collections = {};
  std::vector<storage::key_change> former = {}; ///< the present state of each key of `overwritten`
  bool has_embeddings = false;                  ///< Replacing a model may lose something.
};

/// Requests what happened after a revision, for watchers.
struct events_request {
  revision_t after;
  bool wait = false; ///< answer only when there is a later revision
  std::size_t bytes_max = 0;
  /// Revisions that change none of these keys are left out, and end the waiting only at the next tick or
  /// position_request. Null: all keys.
  std::shared_ptr<const key_ranges> keys = {};
  storage::watch_kind hub = {};
};
/// Requests the revision of the key space when this log index is applied.
struct position_request {
  index_t index;
  storage::watch_kind hub = {};
};
struct position {
  revision_t revision;
};
struct prepare_events {
  storage::watch_kind hub = {};
};
struct read_step {};
/// Keep the versions after this revision, even if the history is compacted. None: nobody watches.
struct keep_events {
  std::optional<revision_t> after;
  storage::watch_kind hub = {};
};

/// Asks for the values that keys have had from the revision `first` to `last`.
struct former_versions_request {
  std::vector<std::string> keys;
  revision_t first;
  revision_t last;
};
struct former_versions {
  std::size_t keys = 0;      ///< how many of the first keys it is about; at least one
  bool is_compacted = false; ///< The history does not reach back to `last`, so `values` has the newest ones.
  std::vector<key_value> values;
};

/// Hash the state when this entry is applied. Answered by state_hashed, unless a later order replaces it.
struct hash_state {
  index_t index;
};
struct state_hashed {
  index_t index;
  revision_t revision;
  std::string hash; ///< empty: there is none
  std::string why_not;
};
/// A key_hash_request and the address of its answer.
struct hash_keys {
  answer_sink_actor sink;
  std::uint64_t id = 0;
  std::optional<revision_t> revision;
};
struct hash_step {};

/// Replaces the whole state by that of a newer snapshot.
struct state_install {
  std::shared_ptr<storage::state_machine> state;
};

/// Gives up the state before a snapshot is loaded, for lack of memory. The sender frees it, and must send
/// state_install: until then reads are refused, and all other messages wait.
struct state_release {
  index_t for_index;                            ///< of the snapshot
  std::shared_ptr<storage::state_machine> into; ///< empty
};
struct state_released {};

/// An answer that still has handles.
struct cold_read {
  answer_sink_actor sink;
  answer found; ///< Its body is a query_result, or the command_result of a transaction that only reads.
  std::shared_ptr<const void> ticket; ///< its copies count the reads that wait for one reader
};
// From storage.
using value_reader_actor = caf::typed_actor<caf::reacts_to<cold_read>>;

using storage_actor = caf::typed_actor<
    // from raft; answered by applied_notice to the Raft actor
    caf::reacts_to<apply_batch>,
    // from raft
    caf::replies_to<facts_request>::with<storage_facts>,
    // from raft; answers go to the sinks
    caf::reacts_to<query_batch>,
    // from the snapshotter and the indexer
    caf::replies_to<open_read_view_request>::with<read_view_opened>,
    // from the snapshotter; answered by about 1 MiB of encoded state
    caf::replies_to<read_view_pull>::with<read_view_chunk>,
    // from the indexer; answered by about 1 MiB of keys and values
    caf::replies_to<read_view_items_pull>::with<read_view_items>,
    // from the indexer. Only one such request waits at a time: a new one answers the waiting one with an
    // empty batch
    caf::replies_to<changes_request>::with<storage::change_batch>,
    // from the indexer
    caf::replies_to<former_versions_request>::with<former_versions>,
    // from raft
    caf::replies_to<leases_request>::with<all_leases>, caf::replies_to<work_request>::with<work_estimates>,
    // from the watch hubs; only one such request of each waits at a time
    caf::replies_to<events_request>::with<storage::event_batch>,
    caf::replies_to<position_request>::with<position>, caf::reacts_to<keep_events>,
    // from itself: visit a further part of the history for events_request
    caf::reacts_to<prepare_events>,
    // from itself: go on with entries, with long reads, and with the compaction
    caf::reacts_to<apply_step>, caf::reacts_to<read_step>, caf::reacts_to<compaction_step>,
    // from raft, and from itself to go on
    caf::reacts_to<hash_state>, caf::reacts_to<hash_keys>, caf::reacts_to<hash_step>,
    // from the embedder; waits in the same way
    caf::replies_to<pending_request>::with<pending_values>,
    // from the snapshotter and the indexer, when they no longer need the read view
    caf::reacts_to<close_read_view>,
    // from the snapshotter, after a snapshot from the leader was received and verified
    caf::replies_to<state_install>::with<storage_facts>, caf::replies_to<state_release>::with<state_released>,
    // from the ticker: deadlines of waiting reads, leases of read views, and a part of the compaction
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::apply_batch)
TROUPE_LOCAL_MESSAGE(troupe::cold_read)
TROUPE_LOCAL_MESSAGE(troupe::storage_facts)
TROUPE_LOCAL_MESSAGE(troupe::facts_request)
TROUPE_LOCAL_MESSAGE(troupe::applied_notice)
TROUPE_LOCAL_MESSAGE(troupe::leases_request)
TROUPE_LOCAL_MESSAGE(troupe::all_leases)
TROUPE_LOCAL_MESSAGE(troupe::events_request)
TROUPE_LOCAL_MESSAGE(troupe::position_request)
TROUPE_LOCAL_MESSAGE(troupe::position)
TROUPE_LOCAL_MESSAGE(troupe::keep_events)
TROUPE_LOCAL_MESSAGE(troupe::prepare_events)
TROUPE_LOCAL_MESSAGE(troupe::apply_step)
TROUPE_LOCAL_MESSAGE(troupe::read_step)
TROUPE_LOCAL_MESSAGE(troupe::compaction_step)
TROUPE_LOCAL_MESSAGE(troupe::work_request)
TROUPE_LOCAL_MESSAGE(troupe::work_estimates)
TROUPE_LOCAL_MESSAGE(troupe::former_versions_request)
TROUPE_LOCAL_MESSAGE(troupe::former_versions)
TROUPE_LOCAL_MESSAGE(troupe::hash_state)
TROUPE_LOCAL_MESSAGE(troupe::state_hashed)
TROUPE_LOCAL_MESSAGE(troupe::hash_keys)
TROUPE_LOCAL_MESSAGE(troupe::hash_step)
TROUPE_LOCAL_MESSAGE(troupe::storage::event_batch)
TROUPE_LOCAL_MESSAGE(troupe::query_batch)
TROUPE_LOCAL_MESSAGE(troupe::open_read_view_request)
TROUPE_LOCAL_MESSAGE(troupe::read_view_opened)
TROUPE_LOCAL_MESSAGE(troupe::read_view_pull)
TROUPE_LOCAL_MESSAGE(troupe::read_view_chunk)
TROUPE_LOCAL_MESSAGE(troupe::close_read_view)
TROUPE_LOCAL_MESSAGE(troupe::read_view_items_pull)
TROUPE_LOCAL_MESSAGE(troupe::read_view_items)
TROUPE_LOCAL_MESSAGE(troupe::changes_request)
TROUPE_LOCAL_MESSAGE(troupe::storage::change_batch)
TROUPE_LOCAL_MESSAGE(troupe::pending_request)
TROUPE_LOCAL_MESSAGE(troupe::pending_values)
TROUPE_LOCAL_MESSAGE(troupe::state_install)
TROUPE_LOCAL_MESSAGE(troupe::state_release)
TROUPE_LOCAL_MESSAGE(troupe::state_released)
