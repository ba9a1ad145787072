#pragma once

// The replicated state machine. Applying an entry depends on nothing but the log, so all nodes that applied
// the same entries hold the same state and returned the same results.
//
// Revisions: a transaction that puts a key, or deletes an existing one, takes the next revision, which all
// its operations share. Nothing else takes a revision (failed compares with an empty branch, deletes of
// absent keys, gets, stored embeddings, the model, sessions, compaction, no-ops, membership);
// command_result::revision is then the current one. docs/reference/guarantees.md describes the whole model.
//
// With a value_pool, results, changes and events may contain handles. Whatever needs the bytes of a value may
// throw unreadable_value; after apply() has thrown, the state may only be destroyed.
//
// Not thread-safe. Memory: docs/operate/sizing.md, "Memory of a node".

#include "base/entry.hpp"
#include "base/feature_level.hpp"
#include "base/value_pool.hpp"
#include "command/outcome.hpp"
#include "command/query.hpp"
#include "storage/state/change.hpp"
#include "storage/state/key_ends.hpp"
#include "storage/state/work.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace troupe::storage {

struct state_parts;

class state_machine {
public:
  /// The empty state before the first entry: index 0, revision 0, no members. `known`: the newest feature
  /// level that this build supports.
  state_machine() : state_machine(feature_level_newest) {}
  explicit state_machine(feature_level known, std::shared_ptr<value_pool> values = {});
  state_machine(state_machine&&) noexcept;
  state_machine& operator=(state_machine&&) noexcept;
  ~state_machine();

  /// False if a later version wrote this entry, unless it only raises the feature level while the level is
  /// held. The node must stop then: skipping the entry would make its state differ from that of other nodes.
  bool can_apply(const entry& e) const;
  /// Applies the next entry. Precondition (asserted): can_apply(e), e.index is applied() + 1 and e.term is
  /// not below applied_term(). No-op and membership entries advance the index and return an empty result.
  command_result apply(const entry& e);
  /// Applies the entry if the estimate of its work fits into the step, and spends that. Otherwise it returns
  /// nothing, and the state is unchanged.
  std::optional<command_result> apply_within(const entry& e, work_budget& step);
  /// Estimates the work of an encoded command, as storage::work_of() does.
  work_t work_of(std::string_view command, work_t enough) const;

  /// Answers from the current state, or from an older revision down to compacted(), however long that takes;
  /// a long_read goes in steps. `now_ms`: log time, for what is left of the time of keys. `leases_of`: as in
  /// access_rights.
  query_result run(const query& q, std::int64_t now_ms = 0, user_id leases_of = {}) const;
  /// For a watcher that comes back from before compacted(). None: unknown.
  std::optional<write_bounds> compacted_writes(std::string_view start, std::string_view end) const;

  index_t applied() const;
  term_t applied_term() const;
  /// The revision of the last applied write.
  revision_t revision() const;
  /// The oldest revision that can be read.
  revision_t compacted() const;
  /// As key_space::compacted(), which may be one less than compacted().
  revision_t changes_kept_after() const;
  /// Keys that exist at revision().
  std::uint64_t keys() const;
  /// Bytes of keys and values of all versions in memory and of the vectors, and 64 for each version and
  /// stored embedding. Includes what compact_some has not freed yet, so it may differ slightly between nodes.
  std::uint64_t logical_bytes() const;
  /// The part of logical_bytes() that compaction to revision() would free: overwritten and deleted values.
  std::uint64_t history_bytes() const;
  /// The part of history_bytes() that etcd's Compact has made unreadable, but that is not freed yet.
  std::uint64_t sealed_bytes() const;
  /// Bytes that became history since the machine was created or loaded, freed or not. Differs between nodes.
  std::uint64_t history_bytes_ever() const;
  /// Set by the newest set_memory_alarm. It does not affect apply(): committed entries are always applied.
  bool memory_alarm() const;
  /// The feature level in force (base/feature_level.hpp), and whether an operator holds it, so that it cannot
  /// rise.
  feature_level level() const;
  bool level_held() const;
  /// Returns the newest of these commands.
  const set_archive& archive() const;
  std::uint64_t sessions() const;
  std::uint64_t idempotency_keys() const;
  /// Number of processes whose proposals are remembered, so that none is applied twice, and the memory they
  /// use.
  std::uint64_t proposers() const;
  std::uint64_t proposer_bytes() const;
  const membership& members() const;
  const access_table& access() const;
  const collection_table& collections() const;
  /// One line if the entry that was applied last changed members, access, collections or the feature level,
  /// or deleted a range.
  const std::string& audit() const;
  /// When the next key ends by itself, in log time; nothing if no key does. Leases do not count.
  std::optional<std::int64_t> next_end_ms() const;
  const std::map<lease_id, key_ends::lease>& leases() const;
  /// Describes every lease.
  std::vector<lease_change> describe_leases() const;
  /// The leases that were granted, changed and ended since the last call.
  std::vector<lease_change> drain_lease_changes();
  /// Whether all keys of the lease are among these.
  bool has_keys_within(lease_id id, const granted_keys& keys) const;
  /// Whether the lease exists, and a caller may renew it and attach keys to it.
  bool may_use(lease_id id, const access_rights& rights) const;

  /// The largest leader time of any applied entry, in milliseconds; 0 before the first entry.
  std::int64_t leader_time_ms() const;

  /// The changes after a position in the log, up to so many, and at least one if there is one. They come from
  /// a bounded feed that is not part of the replicated state and begins empty when the machine is created or
  /// loaded (storage/state/change_feed.hpp). A position above applied() gives an empty batch that is not
  /// `complete`. A `changes_max` of 0 asks for the position alone: `upto` is applied(), and there are no
  /// items.
  /// If `settled` is the version of the collections, the keys of those that are not indexed are left out, and
  /// however many of them have changed, the caller is not `behind` for that.
  change_batch changes_after(feed_position after, std::size_t changes_max, index_t settled = {}) const;
  /// The newest value of a key with its stored embedding.
  key_change current(std::string_view key) const;
  /// About `bytes_max` bytes of values, and at least one if there is one.
  scanned_values scan(const key_ranges::range& keys, std::size_t bytes_max) const;

  /// Makes the changes after this revision readable for events_after(), which usually needs no work. Returns
  /// whether they are; if not, call again. Each call visits about `work` versions.
  bool prepare_events(revision_t after, std::size_t work, watch_kind hub = {});
  /// Whether more than so many changes may have come after this revision.
  bool has_more_changes_than(std::size_t count, revision_t after) const;
  /// The changes after a revision, about `bytes_max` bytes, and at least those of one whole revision.
  /// Precondition: prepare_events(after) has returned true. Revisions that change none of `keys` are left
  /// out; null: all keys.
  event_batch events_after(revision_t after, std::size_t bytes_max, const key_ranges* keys = nullptr,
                           watch_kind hub = {});
  /// False: revision() has deleted no key.
  bool newest_may_delete() const;
  /// Frees what prepare_events() has made.
  void release_events(watch_kind hub = {});
  /// Keeps the changes after this revision, even if compaction allows to free them. None: nobody watches.
  void keep_for_watchers(std::optional<revision_t> floor, watch_kind hub = {});

  const embedding_state& embedding() const;
  /// The model of embedding(), for other threads; null if none was ever set.
  const std::shared_ptr<const embedding_model>& shared_model() const;
  /// Whether a value has a stored embedding, of any model.
  bool has_embeddings() const;
  /// Every value up to this revision has been embedded, or recorded as not embeddable. Equal to revision() if
  /// no value waits for the embedder; decreases only when the model changes, or by retry_embeddings.
  revision_t vector_revision() const;
  std::uint64_t pending_vectors() const;
  bool has_pending_vectors(std::string_view alias) const;
  std::uint64_t failed_vectors() const;
  /// Values that wait for one model, ordered by mod_revision and key, after (after, key): about
  /// `bytes_max` bytes, and at least one value if there is one.
  std::vector<key_value> pending_after(revision_t after, std::string_view key, std::size_t bytes_max,
                                       std::string_view alias = {}) const;

  /// Number of open read views (storage/snapshots/read_view.hpp).
  std::size_t read_views() const;

  /// Frees about `work` versions that compaction and expiry left behind; returns whether more can be freed
  /// now. Has no visible effect, because reads below compacted() are refused as soon as the compaction is
  /// applied. Nodes may therefore call it at different times.
  bool compact_some(std::size_t work);
  /// value_pool::relieve(), if there is a pool.
  result<void> relieve_values();
  /// Drops the vectors of a key's value, which then waits for the embedder if the nodes make them. No log
  /// entry does this, so it is only for a state that will begin a new cluster. Precondition: the value has
  /// vectors.
  void discard_vectors(std::string_view key);

  /// For storage/snapshots, which captures and restores the parts of a state (state_machine_parts.hpp).
  const state_parts& parts() const { return *parts_; }
  explicit state_machine(std::unique_ptr<state_parts> parts);

private:
  std::unique_ptr<state_parts> parts_;
};

} // namespace troupe::storage
