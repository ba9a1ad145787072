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

  /// Begins the stop: calls propose_checkpoint(), and transfers the leadership if this node leads and another
  /// can take over. Sends ready_to_stop when both are done, or at once if there is nothing to wait for. The
  /// supervisor limits the wait.
  void begin();
  /// Sends ready_to_stop, once, if the stop has begun and nothing is left to wait for. Call it after the
  /// output of the consensus core was processed.
  void advance();

private:
  /// Proposes a checkpoint: an entry that changes no key and only records log time. Returns false if there is
  /// none to wait for, because no key has a TTL of its own (leases do not count), the disk is full, or no
  /// leader got the proposal.
  bool propose_checkpoint();
  /// Returns whether the checkpoint is not yet durable here and may still become so, because entries are
  /// being written or there is a link to a leader.
  bool waits_for_checkpoint() const;
  /// Returns whether the transfer that begin() started is under way, or has left no known leader yet. Until
  /// the next leader is known, the transferee may still need this node's vote.
  bool waits_for_next_leader() const;

  raft_context& ctx_;
  bool stopping_ = false;
  bool transfers_ = false; ///< begin() has started a leadership transfer.
  /// The first log index after begin(); any entry there records log time. None: no checkpoint was proposed.
  std::optional<index_t> checkpoint_;
};

} // namespace troupe
