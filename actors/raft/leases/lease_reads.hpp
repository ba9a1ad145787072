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
  /// Reads that wait for the leader, and the leases that they may show; a listing counts as a full page.
  /// Further reads are answered without the time left.
  static constexpr std::size_t waiting_max = 16'384;
  static constexpr std::size_t waiting_leases_max = 1'000'000;
  /// The question or its answer may be lost.
  static constexpr std::int64_t ask_again_ms = 1'000;

  /// All arguments have to live as long.
  lease_reads(raft_context& ctx, client_reads& reads, const key_expiry& expiry)
      : ctx_(ctx), reads_(reads), expiry_(expiry) {}

  /// False: it is an ordinary read, because it wants no time, or the time cannot be had.
  bool accept(const request& r, const read_request& read, const answer_sink_actor& caller);
  /// From a follower, which is sent a lease_times_answer.
  void accept_forwarded(const node_id& from, const lease_times_request& asked);
  void leader_answered(lease_times_answer& a);
  /// Asks again where the leader has changed or not answered, and refuses reads whose deadline has passed.
  void ask_again_and_refuse_overdue();

private:
  struct waiting_read {
    query what;
    caller_id author;
    bool sees_foreign_leases = false;
    lease_times_request question;
    std::optional<deadline> again = {}; ///< none: no leader has the question
    term_t term = {};                   ///< of the leader that has it
  };

  void ask(waiting_read& w);
  /// Calls `done` if a majority confirms that this node leads.
  void count(const lease_times_request& asked, std::function<void(lease_times_answer&)> done);

  raft_context& ctx_;
  client_reads& reads_;
  const key_expiry& expiry_;
  waiting_callers<waiting_read> waiting_{ctx_, waiting_max, waiting_leases_max};
};

} // namespace troupe
