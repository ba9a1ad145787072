#pragma once

// Ends of keys, on the leader: it notices that the time of keys and leases is over, and proposes the entry
// that removes them. On every node: renewals of leases, from their acceptance to their answer.
//
// The answer to a renewal comes after a majority has confirmed that the leader who counted it still leads. So
// a leader that was cut off confirms nothing, and a later leader begins to count after the renewal.
//
// Nobody applies a renewal, so the leader checks the rights of its author before it counts. Otherwise a node
// that is behind would keep the lease of a revoked token alive.

#include "actors/raft/leases/lease_clock.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/waiting_callers.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace troupe {

class key_expiry {
public:
  /// Renewals that wait for the leader, here.
  static constexpr std::size_t renewals_max = 65'536;
  /// The leases that they name.
  static constexpr std::size_t renewed_leases_max = 1'000'000;
  /// The most keys that one log entry deletes. More would delay the writes that follow it in the log.
  static constexpr std::uint32_t keys_at_once = 1'000;
  /// Only entries carry log time, and a restart loses the time since the last one. So while a key waits for
  /// its end, there is an entry at least this often.
  static constexpr std::int64_t checkpoint_ms = 10'000;

  /// `reads` confirms that this node still leads, and has to live as long.
  key_expiry(raft_context& ctx, client_reads& reads) : ctx_(ctx), reads_(reads) {}

  void accept(const request& r, const renew_leases_request& what, const answer_sink_actor& caller);
  /// From a follower, which is sent a renewal_counted.
  void accept_forwarded(const node_id& from, const forward_renewal& f);
  void leader_answered(const renewal_counted& a);

  /// The leases of the replicated state, in answer to leases_request.
  void leases_known(const std::vector<storage::lease_change>& all);
  /// From an applied batch.
  void leases_changed(const std::vector<storage::lease_change>& changes);

  void leader_changed();
  /// The connection to the leader has ended, and renewals may have been lost with it.
  void leader_lost();
  /// Call with every tick.
  void time_passed();
  /// Proposes the next entry that removes keys, if one is due. Call also after each applied batch.
  void advance();
  /// Sends renewals again that wait for a leader, and refuses those whose deadline has passed.
  void submit_waiting_and_refuse_overdue();

  /// Of the leader. Empty until it knows the leases, which then have their whole TTL.
  lease_times times(const lease_times_request& asked) const;

private:
  struct renewal {
    std::vector<lease_id> leases;
    caller_id author;
    bool sees_foreign_leases = false;
    user_id leases_of = {};  ///< as in storage::access_rights, when it was last submitted
    index_t not_before = {}; ///< this node has to apply so much to know the rights that the leader knows
    bool waiting = true;     ///< to be counted by a leader
  };
  using waiter = waiting_callers<renewal>::waiter;
  struct leading {
    lease_clock clock;
    std::vector<lease_id> ending; ///< named by the last proposal, which may have ended only the first of them
  };

  bool needs_checkpoint() const;
  /// By the access table of this node.
  std::optional<refusal> authorize(caller_id author) const;
  /// May remove the renewal.
  void submit(waiter& w);
  /// Counts on this leader. Calls `done` with the index behind which the leases that exist are renewed; with
  /// nothing if no majority confirmed the leadership.
  void count(const std::vector<lease_id>& leases, user_id of,
             std::function<void(std::optional<index_t>)> done);
  void counted(std::uint64_t number, std::optional<index_t> index);

  raft_context& ctx_;
  client_reads& reads_;
  serial_proposer proposer_{ctx_};
  std::optional<leading> leading_; ///< while this node leads and knows all leases
  index_t last_entry_;             ///< of the log, at the last tick
  std::int64_t last_entry_ms_ = 0; ///< log time of the tick that first saw it
  waiting_callers<renewal> renewals_{ctx_, renewals_max, renewed_leases_max};
};

} // namespace troupe
