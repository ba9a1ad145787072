#pragma once

// Renewals of leases, from their acceptance by any node to their answer. A renewal is not written to the log:
// the leader *counts* it, which means that it restarts the time of its leases.
//
// The answer comes after a majority has confirmed that the leader who counted the renewal still leads. So a
// leader that was cut off confirms nothing, and a later leader begins to count after the renewal. Then the
// renewal waits only for the entries that could affect its leases or its caller's permissions. Meanwhile it
// is counted again and again, because a holder sends its next renewal only after this answer.
//
// Nobody applies a renewal, so the leader checks the permissions of its caller before it counts. Otherwise a
// node that is behind would keep the lease of a revoked token alive.

#include "actors/raft/leases/renewal_answers.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/waiting_callers.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

namespace troupe {

class lease_renewals {
public:
  /// The most renewals that wait here. Further ones are refused as overloaded.
  static constexpr std::size_t renewals_max = 65'536;
  /// The most leases that the waiting renewals name together.
  static constexpr std::size_t renewed_leases_max = 1'000'000;
  /// A counted renewal that waits for its answer is counted again at this interval.
  static constexpr std::int64_t count_again_ms = 100;

  /// Restarts the time of a lease on the leader, as lease_clock::renewed() does; unless `of` is 0, only if
  /// the lease belongs to that user. Returns the index of a proposed entry that may end the lease, or 0.
  using lease_counter = std::function<index_t(lease_id, user_id of)>;

  /// `reads` confirms that this node still leads, and must outlive this object.
  lease_renewals(raft_context& ctx, client_reads& reads, lease_counter counter)
      : ctx_(ctx), reads_(reads), counter_(std::move(counter)) {}

  /// Takes a client's renewal and submits it; `caller` is later answered with those of the leases that exist
  /// and that it may use. Refuses it at once if it names no lease, or too
  /// many renewals wait. Precondition: the request's caller is authorised by this node's access table.
  void accept(const request& r, const renew_leases_request& what, const answer_sink_actor& caller);
  /// Counts a follower's renewal, and sends it a renewal_counted once a majority has confirmed the
  /// leadership. If the caller is not authorised here or its
  /// access_rights::leases_of() differs from the follower's, it counts nothing and answers at once with
  /// `rights_differ`. Ignores the renewal unless this node leads.
  void accept_forwarded(const node_id& from, const forward_renewal& f);
  /// Goes on with the renewal that the leader has counted. If the leader has found other permissions, the
  /// renewal is submitted again once this node's access table is as new. Ignores answers for another
  /// incarnation, and for renewals that are gone or counted already.
  void leader_answered(const renewal_counted& a);

  /// Records committed entries that are given to the storage actor, and answers the renewals that it now can.
  /// Precondition: `entries` is not empty.
  void applying(const std::vector<entry>& entries);
  /// Records an applied batch, and answers the renewals that have waited for it.
  void applied(const applied_notice& notice);

  /// Marks all waiting renewals, also counted ones, to be submitted again. Call it when the leader has
  /// changed or the connection to it has ended, since renewals may have been lost with it.
  void leader_lost();
  /// Refuses the renewals whose timeout has passed, submits those that wait for a leader, and keeps the
  /// leases of counted ones alive. Call it several times a second.
  void submit_waiting_and_refuse_overdue();

private:
  struct renewal {
    std::vector<lease_id> leases;
    caller_id author;
    bool sees_foreign_leases = false;
    /// Only the leases of this user are counted; 0: those of all. Set from the permissions at each
    /// submission.
    user_id leases_of = {};
    /// It is not submitted until this index is applied, so that this node knows the leader's access table.
    index_t not_before = {};
    bool waiting = true;                      ///< It has to be submitted to a leader.
    std::optional<index_t> index = {};        ///< set once counted: the state at this index answers it
    renewal_answers::must_wait for_log = {};  ///< what it waits for after it was counted
    std::optional<deadline> count_again = {}; ///< when keep_alive() next counts it
  };
  using waiter = waiting_callers<renewal>::waiter;
  /// A renewal that the storage actor answers.
  struct passed_on {
    renewal what;
    std::weak_ptr<const void> ticket; ///< expires when the storage actor has answered
  };

  /// Returns why this caller may not renew leases according to this node's access table, or nothing if it
  /// may.
  std::optional<refusal> authorize(caller_id author) const;
  /// Counts the renewal if this node leads, and otherwise forwards it to the leader; counting twice does no
  /// harm. It keeps waiting without a link to a leader, and until `not_before` is applied. `w` may be invalid
  /// afterwards: it is refused if its caller is not authorised, and renumbered if the permissions have
  /// changed.
  void submit(waiter& w);
  /// Restarts the time of the leases on this leader (with `of` as in lease_counter), and has a majority
  /// confirm the leadership. Then calls `done` with a log index: the leases that exist after that entry are
  /// renewed. Calls it with nothing if the confirmation fails.
  void count(const std::vector<lease_id>& leases, user_id of,
             std::function<void(std::optional<index_t>)> done);
  /// Records the outcome of counting the renewal with this number, and tries to answer it. Without an `index`
  /// it will be submitted again. Ignores a renewal that is gone or counted already.
  void counted(std::uint64_t number, std::optional<index_t> index);
  /// Acts on the verdict of renewal_answers for a counted renewal: answers it, passes it to the storage
  /// actor, submits it again as a member, or lets it wait for entries. A renewal whose caller is no longer
  /// authorised goes to the storage actor without a verdict, to be refused. `w` may be invalid afterwards.
  void try_to_answer(waiter& w);
  /// Tries again to answer the counted renewals whose awaited entry or own index is applied, or that await a
  /// later turn. Begins a new turn of renewal_answers first.
  void answer_those_that_wait();
  /// Removes a counted renewal, and has the storage actor answer it when its index is applied. Its leases are
  /// kept alive until then.
  void pass_to_storage(const waiter& w);
  /// Counts the renewal again, here or at the leader, if count_again_ms have passed. Nobody waits for the
  /// leader's answer to this. Does nothing on a leader if the caller is no longer authorised.
  void keep_alive(renewal& r);

  raft_context& ctx_;
  client_reads& reads_;
  lease_counter counter_;
  renewal_answers answers_;
  waiting_callers<renewal> renewals_{ctx_, renewals_max, renewed_leases_max};
  std::set<std::uint64_t> counted_; ///< the numbers of counted renewals that may wait for entries
  std::vector<passed_on> at_storage_;
};

} // namespace troupe
