#pragma once

// Linearizable reads that show how much time leases have left. The leader counts that time, so they get it
// from the leader together with their read index. The node that was asked then answers from its own state.

#include "actors/raft/leases/key_expiry.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/waiting_callers.hpp"

#include <functional>
#include <optional>

namespace troupe {

class lease_reads {
public:
  /// The most reads that wait for the leader, and the most leases that they may show together; a listing
  /// counts as a full page. Further reads are answered without the time left.
  static constexpr std::size_t waiting_max = 16'384;
  static constexpr std::size_t waiting_leases_max = 1'000'000;
  /// The leader is asked again after this long, because the question or its answer may be lost.
  static constexpr std::int64_t ask_again_ms = 1'000;

  /// All arguments must outlive this object.
  lease_reads(raft_context& ctx, client_reads& reads, const key_expiry& expiry)
      : ctx_(ctx), reads_(reads), expiry_(expiry) {}

  /// Takes over a linearizable read that shows the time left of leases, asks the leader, and returns true.
  /// Returns false if it has to be served as an ordinary read: it is stale or shows no such time, the feature
  /// level is too low, or too many reads wait. Precondition: the request's caller is authorised by this
  /// node's access table.
  bool accept(const request& r, const read_request& read, const answer_sink_actor& caller);
  /// Answers a follower's question with a lease_times_answer, once a majority has confirmed that this node
  /// leads. Otherwise there is no answer, and the follower asks again.
  void accept_forwarded(const node_id& from, const lease_times_request& asked);
  /// Passes the waiting read to the storage actor, with the read index and the times, which are moved out of
  /// `a`. Ignores an answer for another incarnation, or for a read that no longer waits.
  void leader_answered(lease_times_answer& a);
  /// Asks again where the leader has changed or not answered, and refuses reads whose deadline has passed.
  /// Call it several times a second.
  void ask_again_and_refuse_overdue();

private:
  struct waiting_read {
    query what;
    caller_id author;
    bool sees_foreign_leases = false;
    lease_times_request question;
    std::optional<deadline> again = {}; ///< when to ask again; none: no leader has the question
    term_t term = {};                   ///< the term of the leader that has the question
  };

  /// Sends the question of `w` to the leader, or calls count() if this node leads, and notes when to ask
  /// again. Without a link to a leader the read keeps waiting.
  void ask(waiting_read& w);
  /// Calls `done` with a read index and the time left of the leases, once a majority has confirmed that this
  /// node leads. If that fails, `done` is never called.
  void count(const lease_times_request& asked, std::function<void(lease_times_answer&)> done);

  raft_context& ctx_;
  client_reads& reads_;
  const key_expiry& expiry_;
  waiting_callers<waiting_read> waiting_{ctx_, waiting_max, waiting_leases_max};
};

} // namespace troupe
