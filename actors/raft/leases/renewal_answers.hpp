#pragma once

// Answers renewals without the storage actor, which may be busy with a costly entry for longer than a lease
// lasts. It has a copy of the leases as they were last applied. That copy is as good as the state at a later
// log index, if no entry in between could affect the lease or the permissions.

#include "actors/messages/storage_messages.hpp"
#include "actors/raft/leases/unapplied_entries.hpp"

#include <map>
#include <variant>

namespace troupe {

/// Does no I/O, and is not thread-safe. A *turn* lasts from one call of begin_turn() to the next.
class renewal_answers {
public:
  /// The verdict that judge() has to be called again: when `for_entry` is applied or, without one, in a later
  /// turn.
  struct must_wait {
    std::optional<index_t> for_entry;
  };
  /// The verdict that only the storage actor can decide, because this class lacks leases or entries, or
  /// cannot tell whether the caller may use a lease.
  struct must_ask_storage {};
  /// A query_result is the answer. A renew_leases_request means that the caller may use leases of other
  /// users, which the leader has not renewed for it. This node then has to make that request as a member.
  using verdict = std::variant<query_result, renew_leases_request, must_wait, must_ask_storage>;

  /// Records committed entries that were given to the storage actor, in the order of the log. If they do not
  /// follow those of the last call, a snapshot has covered the gap, and the earlier ones are forgotten.
  /// Precondition: `entries` is not empty.
  void applying(const std::vector<entry>& entries) { unapplied_.add(entries); }
  /// Updates the copy of the leases, and forgets the applied entries. The copy begins with the first notice
  /// that has all leases.
  void applied(const applied_notice& notice);
  /// Allows judge() to decode a bounded amount of further entries.
  void begin_turn() { unapplied_.begin_turn(); }
  /// Returns whether it is worth calling judge() again for a renewal that got this verdict.
  bool has_passed(const must_wait& wait) const {
    return !wait.for_entry || *wait.for_entry <= facts_.applied;
  }

  /// Decides a renewal that the leader has counted, for a caller with these permissions. If it can answer, it
  /// returns those of `ids` that exist when `index` is applied, each with its whole TTL left. The leader has
  /// renewed only the leases of the user `renewed_for`, or with 0 those of all users.
  verdict judge(const std::vector<lease_id>& ids, index_t index, const storage::access_rights& rights,
                user_id renewed_for);

private:
  /// Returns whether a caller with these permissions may use this lease of another user, by the rule of
  /// state_machine::may_use(). It also returns false in case of doubt, because only the first and the last
  /// key of the lease are known here.
  bool may_share(const storage::lease_change& lease, const storage::access_rights& rights) const;

  /// The part of the last applied_notice that an answer needs.
  struct applied_facts {
    index_t applied;
    revision_t revision;
    revision_t compacted;
  };

  std::optional<std::map<lease_id, storage::lease_change>> leases_; ///< none: nothing was applied yet
  applied_facts facts_;
  unapplied_entries unapplied_;
};

} // namespace troupe
