#pragma once

// Bugs that can be switched on to test the tests. docs/internals/testing.md lists them and how soon each is
// found. They exist only in the program cluster_simulation_with_bugs; in every other one deliberately() is
// the constant false and the compiler removes the code.

#include <array>
#include <string_view>
#include <utility>

namespace troupe {

enum class bug {
  none,
  vote_before_durable,    ///< sends votes and messages of a new term before the hard state is durable
  forget_vote_at_restart, ///< recovery loses the vote of the current term
  vote_twice,             ///< votes for a second candidate in the same term
  vote_for_shorter_log,   ///< grants votes without comparing the logs (paper §5.4.1)
  count_minority,         ///< commits with one acknowledgement too few
  /// commits entries of earlier terms by counting replicas (against paper §5.4.2)
  commit_old_term_by_counting,
  ack_before_durable, ///< a follower acknowledges entries that are not durable
  /// a durability notice from before a truncation counts for the entries that replaced the truncated ones
  late_durable_notice,
  ignore_failed_sync,           ///< treats a failed fdatasync as successful
  read_without_quorum,          ///< a leader answers reads without confirming its leadership
  read_before_own_commit,       ///< a new leader answers reads before its no-op entry is committed
  read_before_applied,          ///< a read does not wait until its index is applied
  unresolved_called_refused,    ///< reports a write of unknown outcome as certainly not applied
  repeat_session_request,       ///< applies a repeated request of a client session again
  repeat_proposal,              ///< applies a repeated proposal again
  forget_sessions_in_snapshot,  ///< snapshots omit the client sessions
  forget_proposals_in_snapshot, ///< snapshots omit which proposals were applied
  /// an increment adds to the value of the revision before the newest, as if it had been read before the last
  /// write was applied
  lose_increments,
  spare_newest_of_range,        ///< a deletion of a range leaves the keys that the newest revision wrote
  rollback_keeps_expiry,        ///< a rollback leaves the TTLs that the transaction set in the expiry index
  search_before_indexed,        ///< a linearizable search does not wait for the index
  index_misses_deletes,         ///< the index keeps deleted values
  search_sees_half_a_batch,     ///< half of a batch goes into the index without waiting for its readers
  change_members_before_commit, ///< a new leader changes the membership before it has committed an entry
  change_members_twice,         ///< the membership changes again before the last change is committed
  let_in_copies,                ///< a process with a copied data folder takes part beside the original
  /// a cluster restored from a backup reuses revisions and indexes given after the backup
  repeat_numbers_after_restore,
  believe_former_process, ///< acknowledgements of a member's former process count for its next process
  /// a follower promises its own election timeout as the leader's lease, not the requested time
  promise_own_timeout,
  /// applies entries by the newest feature level this build knows, not by the level in force
  apply_new_rules_early,
  expire_by_own_clock,   ///< reads leave out keys whose end has come, before the cluster has removed them
  revoke_without_effect, ///< the revocation of a lease leaves it and its keys
  renew_without_quorum,  ///< a leader renews leases without confirming its leadership
  shorten_leases_of_new_leader, ///< a new leader does not give leases their full length
  skip_events_between_watches,  ///< a watch that goes on misses what happened since the one before
  watch_from_own_revision,      ///< a new watch does not begin behind a linearizable read
  forget_expiry_in_snapshot,    ///< a snapshot says that keys which ended by themselves were deleted
  archive_from_own_term,        ///< a new leader archives the log from its own first entry on
  apply_differently,            ///< one node applies an entry without its proposal id
  snapshot_before_values,       ///< a snapshot is published before its values are flushed
  renewal_passes_revocation,    ///< a renewal does not wait for a committed revocation of its lease
  search_skips_own_change,      ///< a search does not wait for a change of its keys that is not indexed yet
};

inline constexpr std::array bug_names{
    std::pair{bug::vote_before_durable, std::string_view{"vote_before_durable"}},
    std::pair{bug::forget_vote_at_restart, std::string_view{"forget_vote_at_restart"}},
    std::pair{bug::vote_twice, std::string_view{"vote_twice"}},
    std::pair{bug::vote_for_shorter_log, std::string_view{"vote_for_shorter_log"}},
    std::pair{bug::count_minority, std::string_view{"count_minority"}},
    std::pair{bug::commit_old_term_by_counting, std::string_view{"commit_old_term_by_counting"}},
    std::pair{bug::ack_before_durable, std::string_view{"ack_before_durable"}},
    std::pair{bug::late_durable_notice, std::string_view{"late_durable_notice"}},
    std::pair{bug::ignore_failed_sync, std::string_view{"ignore_failed_sync"}},
    std::pair{bug::read_without_quorum, std::string_view{"read_without_quorum"}},
    std::pair{bug::read_before_own_commit, std::string_view{"read_before_own_commit"}},
    std::pair{bug::read_before_applied, std::string_view{"read_before_applied"}},
    std::pair{bug::unresolved_called_refused, std::string_view{"unresolved_called_refused"}},
    std::pair{bug::repeat_session_request, std::string_view{"repeat_session_request"}},
    std::pair{bug::repeat_proposal, std::string_view{"repeat_proposal"}},
    std::pair{bug::forget_sessions_in_snapshot, std::string_view{"forget_sessions_in_snapshot"}},
    std::pair{bug::forget_proposals_in_snapshot, std::string_view{"forget_proposals_in_snapshot"}},
    std::pair{bug::lose_increments, std::string_view{"lose_increments"}},
    std::pair{bug::spare_newest_of_range, std::string_view{"spare_newest_of_range"}},
    std::pair{bug::rollback_keeps_expiry, std::string_view{"rollback_keeps_expiry"}},
    std::pair{bug::search_before_indexed, std::string_view{"search_before_indexed"}},
    std::pair{bug::index_misses_deletes, std::string_view{"index_misses_deletes"}},
    std::pair{bug::search_sees_half_a_batch, std::string_view{"search_sees_half_a_batch"}},
    std::pair{bug::change_members_before_commit, std::string_view{"change_members_before_commit"}},
    std::pair{bug::change_members_twice, std::string_view{"change_members_twice"}},
    std::pair{bug::let_in_copies, std::string_view{"let_in_copies"}},
    std::pair{bug::repeat_numbers_after_restore, std::string_view{"repeat_numbers_after_restore"}},
    std::pair{bug::believe_former_process, std::string_view{"believe_former_process"}},
    std::pair{bug::promise_own_timeout, std::string_view{"promise_own_timeout"}},
    std::pair{bug::apply_new_rules_early, std::string_view{"apply_new_rules_early"}},
    std::pair{bug::expire_by_own_clock, std::string_view{"expire_by_own_clock"}},
    std::pair{bug::revoke_without_effect, std::string_view{"revoke_without_effect"}},
    std::pair{bug::renew_without_quorum, std::string_view{"renew_without_quorum"}},
    std::pair{bug::shorten_leases_of_new_leader, std::string_view{"shorten_leases_of_new_leader"}},
    std::pair{bug::skip_events_between_watches, std::string_view{"skip_events_between_watches"}},
    std::pair{bug::watch_from_own_revision, std::string_view{"watch_from_own_revision"}},
    std::pair{bug::forget_expiry_in_snapshot, std::string_view{"forget_expiry_in_snapshot"}},
    std::pair{bug::archive_from_own_term, std::string_view{"archive_from_own_term"}},
    std::pair{bug::apply_differently, std::string_view{"apply_differently"}},
    std::pair{bug::snapshot_before_values, std::string_view{"snapshot_before_values"}},
    std::pair{bug::renewal_passes_revocation, std::string_view{"renewal_passes_revocation"}},
    std::pair{bug::search_skips_own_change, std::string_view{"search_skips_own_change"}},
};

#ifdef TROUPE_DELIBERATE_BUGS
/// Selects the bug of this process. Call before anything else runs.
void choose_bug(bug which);
bool deliberately(bug which);
#else
constexpr bool deliberately(bug) {
  return false;
}
#endif

} // namespace troupe
