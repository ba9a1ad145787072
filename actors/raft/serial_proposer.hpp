#pragma once

#include "actors/raft/raft_context.hpp"

namespace troupe {

/// Lets a leader propose one command at a time, because the effect of each is unknown until it is applied.
/// It never waits for an entry of an earlier term, which may have been truncated.
class serial_proposer {
public:
  explicit serial_proposer(raft_context& ctx) : ctx_(ctx) {}

  /// Returns whether this node leads, and the last proposal is applied or belongs to an earlier term.
  bool is_ready() const {
    return ctx_.leads() && (ctx_.facts.applied >= last_.index || ctx_.core->term() != last_.term);
  }
  /// Proposes the command as raft_context::propose() does, and returns the index of its entry, or nothing if
  /// it was refused. It does not check is_ready(): the caller does.
  std::optional<index_t> propose(const command& c) {
    const auto index = ctx_.propose(c);
    if (index) last_ = {ctx_.core->term(), *index};
    return index;
  }

private:
  raft_context& ctx_;
  raft::log_position last_;
};

} // namespace troupe
