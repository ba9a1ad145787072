#pragma once

// Renewals of leases, from their acceptance by any node to their answer.
//
// The answer comes after a majority has confirmed that the leader who counted the renewal still leads. So a
// leader that was cut off confirms nothing, and a later leader begins to count after the renewal. Then it
// waits only for the entries that could affect its leases or its caller's permissions. Meanwhile it is
// counted again and again, because a holder sends its next renewal only after this answer.
//
// Nobody applies a renewal, so the leader checks the rights of its author before it counts. Otherwise a node
// that is behind would keep the lease of a revoked token alive.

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
  /// Renewals that wait here.
  static constexpr std::size_t renewals_max = 65'536;
  /// The leases that they name.
  static constexpr std::size_t renewed_leases_max = 1'000'000;
  /// A renewal that waits for entries is counted again so often.
  static constexpr std::int64_t count_again_ms = 100;

  /// Does lease_clock::renewed() on the leader.
  using lease_counter = std::function<index_t(lease_id, user_id of)>;

  /// `reads` confirms that this node still leads, and has to live as long.
  lease_renewals(raft_context& ctx, client_reads& reads, lease_counter counter)
      : ctx_(ctx), reads_(reads), counter_(std::move(counter)) {}

  void accept(const request& r, const renew_leases_request& what, const answer_sink_actor& caller);
  /// From a follower, which is sent a renewal_counted.
  void accept_forwarded(const node_id& from, const forward_renewal& f);
  void leader_answered(const renewal_counted& a);

  /// These committed entries are given to the storage actor.
  void applying(const std::vector<entry>& entries);
  void applied(const applied_notice& notice);

  /// The leader has changed, or the connection to it has ended, and renewals may have been lost with it.
  void leader_lost();
  /// Sends renewals again that wait for a leader, and refuses those whose deadline has passed.
  void submit_waiting_and_refuse_overdue();

private:
  struct renewal {
    std::vector<lease_id> leases;
    caller_id author;
    bool sees_foreign_leases = false;
    user_id leases_of = {};  ///< as in storage::access_rights, when it was last submitted
    index_t not_before = {}; ///< this node has to apply so much to know the rights that the leader knows
    bool waiting = true;     ///< to be counted by a leader
    std::optional<index_t> index = {};       ///< It is counted, and answered by the state at this index.
    renewal_answers::must_wait for_log = {}; ///< what it waits for then
    std::optional<deadline> count_again = {};
  };
  using waiter = waiting_callers<renewal>::waiter;
  /// A renewal that the storage actor answers.
  struct passed_on {
    renewal what;
    std::weak_ptr<const void> ticket; ///< expires with the answer
  };

  /// By the access table of this node.
  std::optional<refusal> authorize(caller_id author) const;
  /// May remove the renewal.
  void submit(waiter& w);
  /// Counts on this leader. Calls `done` with the index behind which the leases that exist are renewed; with
  /// nothing if no majority confirmed the leadership.
  void count(const std::vector<lease_id>& leases, user_id of,
             std::function<void(std::optional<index_t>)> done);
  void counted(std::uint64_t number, std::optional<index_t> index);
  /// May remove the renewal.
  void try_to_answer(waiter& w);
  void answer_those_that_wait();
  void pass_to_storage(const waiter& w);
  void keep_alive(renewal& r);

  raft_context& ctx_;
  client_reads& reads_;
  lease_counter counter_;
  renewal_answers answers_;
  waiting_callers<renewal> renewals_{ctx_, renewals_max, renewed_leases_max};
  std::set<std::uint64_t> counted_; ///< the numbers of those that may wait for entries
  std::vector<passed_on> at_storage_;
};

} // namespace troupe
