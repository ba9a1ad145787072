#pragma once

// Answers renewals without the storage actor, which may be busy with a costly entry for longer than a lease
// lasts. It has a copy of the leases as they were last applied. That copy is as good as the state at a later
// log index, if no entry in between could affect the lease or the permissions.

#include "actors/messages/storage_messages.hpp"
#include "actors/raft/leases/unapplied_entries.hpp"

#include <map>
#include <variant>

namespace troupe {

/// Pure; one owner.
class renewal_answers {
public:
  /// Ask again when the entry is applied or, if it is none, in a later turn.
  struct must_wait {
    std::optional<index_t> for_entry;
  };
  /// Only the state can decide.
  struct must_ask_storage {};
  /// A renew_leases_request means that the caller may use leases of others, which the leader has not renewed
  /// for it. They have to be renewed as a member.
  using verdict = std::variant<query_result, renew_leases_request, must_wait, must_ask_storage>;

  /// These entries were given to the storage actor.
  void applying(const std::vector<entry>& entries) { unapplied_.add(entries); }
  void applied(const applied_notice& notice);
  /// Allows judge() a bounded amount of further work.
  void begin_turn() { unapplied_.begin_turn(); }
  /// Whether a renewal that was told this may get further now.
  bool has_passed(const must_wait& wait) const {
    return !wait.for_entry || *wait.for_entry <= facts_.applied;
  }

  /// Returns the leases that exist when `index` is applied. The leader has renewed those of the user
  /// `renewed_for`, or with 0 those of all.
  verdict judge(const std::vector<lease_id>& ids, index_t index, const storage::access_rights& rights,
                user_id renewed_for);

private:
  bool may_share(const storage::lease_change& lease, const storage::access_rights& rights) const;

  /// What the answer needs of the last notice.
  struct applied_facts {
    index_t applied;
    revision_t revision;
    revision_t compacted;
    feature_level level = feature_level_first;
  };

  std::optional<std::map<lease_id, storage::lease_change>> leases_; ///< none: nothing was applied yet
  applied_facts facts_;
  unapplied_entries unapplied_;
};

} // namespace troupe
