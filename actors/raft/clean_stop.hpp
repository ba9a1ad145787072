#pragma once

// What a node does before it stops on request: it transfers the leadership if it has it, and has log time
// recorded, so that a restart does not give keys their TTL again (docs/internals/decisions/0014-log-time.md).
//
// Followers wait for a new entry too. When all nodes stop at once, any of them may be the next leader.

#include "actors/raft/raft_context.hpp"

#include <optional>

namespace troupe {

class clean_stop {
public:
  explicit clean_stop(raft_context& ctx) : ctx_(ctx) {}

  /// ready_to_stop follows, at once if there is nothing to wait for. The supervisor limits the wait.
  void begin();
  /// Call after the core's output was processed.
  void advance();

private:
  bool propose_checkpoint();
  bool waits_for_checkpoint() const;
  bool waits_for_next_leader() const;

  raft_context& ctx_;
  bool stopping_ = false;
  bool transfers_ = false;
  std::optional<index_t> checkpoint_; ///< the first entry after begin(); any entry records log time
};

} // namespace troupe
