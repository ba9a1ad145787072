#pragma once

// The parts of a state machine, shared by the files that apply, capture and restore it. Beside
// them only tests include this.

#include "base/value_pool.hpp"
#include "storage/state/change_feed.hpp"
#include "storage/state/embedding_table.hpp"
#include "storage/state/idempotency_table.hpp"
#include "storage/state/key_space.hpp"
#include "storage/state/past_changes.hpp"
#include "storage/state/proposal_table.hpp"
#include "storage/state/session_table.hpp"
#include "storage/state/state_machine.hpp"
#include "storage/state/version_finder.hpp"

#include <array>

namespace troupe::storage {

struct state_parts {
  /// Shared with read views, which may outlive the state machine.
  std::shared_ptr<key_space> keys = std::make_shared<key_space>();
  std::shared_ptr<embedding_table> embedding = std::make_shared<embedding_table>();
  change_feed feed;
  /// What the state keeps for one watch hub.
  struct hub_history {
    std::optional<past_changes> past; ///< the changes that are older than `feed`
    std::optional<revision_t> floor;  ///< as in state_machine::keep_for_watchers()
  };
  std::array<hub_history, watch_kinds> hubs;
  version_finder versions; ///< for watchers
  proposal_table proposers;
  session_table sessions;
  idempotency_table idempotency;
  membership members;
  access_table access;
  std::string audit; ///< of the last entry; not part of the replicated state
  index_t index;
  term_t term;
  std::int64_t time_ms = 0;
  revision_t compacted_by_client;
  bool memory_alarm = false;
  feature_level level = feature_level_first; ///< the level in force
  bool level_held = false;
  set_archive archive;
  feature_level known_level = feature_level_newest; ///< the newest level that this build supports
  std::shared_ptr<value_pool> values;               ///< null: all values stay in memory

  /// The form in which the state holds a value or vectors.
  blob kept(blob value) const { return values ? values->keep(std::move(value)) : std::move(value); }

  command_result apply_command(const entry& e, result<command>& decoded);
  command_result apply_membership(std::string_view payload);
  /// Adds what the answer to a query has beside its keys: expiries, vectors and the facts of compaction.
  void complete(const query& q, std::int64_t now_ms, query_result& found) const;
  /// The current state of the key.
  key_change current(std::string_view key) const;

  bool may_use(lease_id id, const access_rights& rights) const;
  /// For command_result::foreign_lease.
  bool shows_as_foreign(lease_id id) const { return level >= levels::shared_leases && keys->ends().find(id); }

  /// A result without more than its outcome and the current revision.
  command_result answer(outcome code) const;

  /// Adds the events of the changes from `record` on, for whole revisions, until there are `bytes_max`.
  template <class Record>
  void read_events(Record record, Record end, std::size_t bytes_max, const key_ranges* wanted,
                   event_batch& to);

private:
  struct executor;

  void add_events(revision_t at, std::vector<std::string_view>& changed, event_batch& to, std::size_t& bytes);
  command_result apply_once(command& c, const access_rights& rights);
  command_result apply_idempotent(command& c, const access_rights& rights);
  command_result execute(command& c, const access_rights& rights);
  command_result apply(const access_change& change, caller_id author);
  command_result apply(collection_change changed, caller_id author);
  void set_level(feature_level next, bool held, caller_id author);
  // state_machine_ends.cpp
  std::size_t remove_ended(end_mark from, end_mark to, std::size_t keys_max, std::size_t bytes_max);
  std::size_t end_lease(lease_id id);
  void disown_leases(const access_table& before);
  command_result apply(const grant_lease& grant, user_id owner);
  command_result apply(const revoke_lease& revoke, const access_rights& rights);
  command_result apply(const expire_keys& due);
};

/// Returns the answer to a read at `at`, unless that revision lies between `oldest` and `newest`.
std::optional<query_result> refuse_revision(revision_t at, revision_t oldest, revision_t newest);

/// Answers a query from `keys` at revision `newest`, or at the query's revision if that is between `oldest`
/// and `newest`.
query_result run_query(const key_space& keys, const query& q, revision_t oldest, revision_t newest,
                       user_id leases_of = {});

} // namespace troupe::storage
