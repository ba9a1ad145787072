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
  /// A write is a bulk from so many operations or bytes on.
  static constexpr std::size_t bulk_operations = 16;
  static constexpr std::size_t bulk_bytes = 64 << 10;
  /// Further answers do not wait.
  static constexpr std::size_t waiting_max = 1'024;
  /// An answer waits at most this long, and no longer than a fifth of the time that its request has left:
  /// after a quarter, the C++ client would leave this node.
  static constexpr std::int64_t wait_ms_max = 2'500;

  explicit paced_answers(raft_context& ctx) : ctx_(ctx) {}

  /// Answers a write that has been applied, now or later.
  void answer_write(const pending_write& w, command_result result);
  void congestion_changed(key_ranges keys);
  /// Call several times a second.
  void answer_overdue();

private:
  struct waiting {
    answer_sink_actor caller;
    answer what;
    key_ranges::range keys; ///< from the first that it wrote to the last
    deadline due;
  };

  raft_context& ctx_;
  key_ranges congested_;
  std::vector<waiting> waiting_;
};

} // namespace troupe
