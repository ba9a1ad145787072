#pragma once

// Makes the writer of a backlog pay for it. A bulk write is applied as any other, but its answer waits while
// this node's indexer has many changes of the same keys to index. So an import slows down to the indexer's
// pace, and is never refused for it. Other nodes have no say, so that a slow replica holds up nobody.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/pending_writes.hpp"

#include <vector>

namespace troupe {

class paced_answers {
public:
  /// The most answers that wait. Further ones are sent at once.
  static constexpr std::size_t waiting_max = 1'024;
  /// An answer waits at most this long, and no longer than a fifth of the time that its request has left:
  /// after a quarter, the C++ client would leave this node.
  static constexpr std::int64_t wait_ms_max = 2'500;

  explicit paced_answers(raft_context& ctx) : ctx_(ctx) {}

  bool is_congested() const { return !congested_.empty(); }
  /// Answers a write that has been applied. The answer waits if it was a successful bulk write, not a
  /// replayed one, the range of its keys overlaps the congested keys, and fewer than waiting_max answers
  /// wait. Otherwise it is sent at once.
  void answer_write(const pending_write& w, command_result result);
  /// Replaces the key ranges in which the indexer has a backlog, and sends the answers that no longer have to
  /// wait.
  void congestion_changed(key_ranges keys);
  /// Sends the answers that have waited long enough, or whose keys are no longer congested. Call it several
  /// times a second.
  void answer_overdue();

private:
  struct waiting {
    answer_sink_actor caller;
    answer what;
    key_ranges::range keys; ///< from the first key that it wrote to the last
    deadline due;           ///< when the answer is sent in any case
  };

  raft_context& ctx_;
  key_ranges congested_;
  std::vector<waiting> waiting_;
};

} // namespace troupe
