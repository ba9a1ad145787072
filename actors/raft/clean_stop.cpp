#include "actors/raft/clean_stop.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void clean_stop::begin() {
  if (!ctx_.core) return ctx_.out.send(ready_to_stop{});
  stopping_ = true;
  // Before the transfer, during which the core takes no proposals.
  const auto next = ctx_.core->last_index() + 1;
  checkpoint_ = propose_checkpoint() ? std::optional{next} : std::nullopt;
  transfers_ = ctx_.core->transfer_leadership({}) == raft::transfer_outcome::begun;
  if (transfers_)
    spdlog::info("raft: transferring the leadership to {} before this node stops",
                 ctx_.core->transferee().name);
  advance();
}

bool clean_stop::propose_checkpoint() {
  // The reserve of a full disk is kept for deletions.
  if (!ctx_.facts.next_end_ms || ctx_.log.disk_full) return false;
  command removes_nothing;
  removes_nothing.body = expire_keys{};
  return ctx_.propose_at_leader(removes_nothing);
}

bool clean_stop::waits_for_checkpoint() const {
  if (!checkpoint_) return false;
  const auto log = ctx_.core->get_status();
  if (log.durable_index >= *checkpoint_) return false;
  // Without a leader no further entry comes.
  return log.durable_index < log.last_index || ctx_.leader_link();
}

bool clean_stop::waits_for_next_leader() const {
  return transfers_ && (ctx_.leads() ? static_cast<bool>(ctx_.core->transferee()) : !ctx_.has_leader());
}

void clean_stop::advance() {
  if (!stopping_ || waits_for_checkpoint() || waits_for_next_leader()) return;
  stopping_ = false;
  ctx_.out.send(ready_to_stop{});
}

} // namespace troupe
