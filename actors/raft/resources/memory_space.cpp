#include "actors/raft/resources/memory_space.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

void memory_space::peer_reported(const node_id& peer, const peer_health& health) {
  const auto quota = health.memory_quota;
  if (quota != 0 && std::exchange(quotas_[peer], quota) != quota) agree_on_quota();
  if (const auto* m = ctx_.core->members().find(peer); health.report && m && !is_read_replica(m->storage))
    ctx_.memory.peer_reported(peer, health.report->usage);
  else
    ctx_.memory.peer_lost(peer);
  if (ctx_.memory.verdict().any_full) watch_memory();
}

/// All members hold the same state, so the voter with the least memory limits it. A voter that is away still
/// counts, because it comes back.
void memory_space::agree_on_quota() {
  auto& members = ctx_.core->members();
  auto least = ctx_.own_quota();
  const node_id* whose = &ctx_.options.self;
  const auto* own = members.find(*whose);
  bool counts = !own || !is_read_replica(own->storage);
  for (auto& m : members.members) {
    auto stated = quotas_.find(m.id);
    if (!m.voter || stated == quotas_.end() || (counts && stated->second >= least)) continue;
    counts = true;
    least = stated->second;
    whose = &m.id;
  }
  if (least != ctx_.memory.quota())
    spdlog::info("memory: the quota of the cluster is {} bytes, as configured on {}", least, whose->name);
  ctx_.memory.set_quota(least);
  std::erase_if(quotas_, [&](auto& q) { return !members.find(q.first); });
}

void memory_space::applied() {
  ctx_.memory.state_changed();
  watch_memory();
  history_.compact_by_bytes();
}

void memory_space::facts_received() {
  facts_requested_ = false;
  ctx_.memory.judge();
  watch_memory();
}

void memory_space::state_replaced() {
  history_.state_replaced();
  ctx_.memory.state_replaced();
}

void memory_space::watch_memory() {
  const auto& verdict = ctx_.memory.verdict();
  if (std::exchange(warned_, verdict.warn) != verdict.warn) {
    auto percent = verdict.charged / (ctx_.memory.quota() / 100 + 1);
    spdlog::log(verdict.warn ? spdlog::level::warn : spdlog::level::info,
                "memory: {} logical bytes, {} percent of the quota", verdict.charged, percent);
  }
  if (!proposer_.is_ready()) return;
  if (verdict.alarm == ctx_.facts.memory_alarm) {
    // Not only once a second: fast writes can fill what lies between the two thresholds in less.
    if (verdict.drop_history) history_.compact_all("memory is short");
    return;
  }
  command c;
  c.body = set_memory_alarm{verdict.alarm};
  if (!proposer_.propose(c)) return;
  if (verdict.quota_reached)
    spdlog::error("memory: the quota of {} bytes is reached, refusing writes that add data",
                  ctx_.memory.quota());
  else if (verdict.alarm)
    spdlog::error("memory: {} is close to its limit, refusing writes that add data",
                  ctx_.memory.fullest().first.name);
  else
    spdlog::info("memory: below the quota and the limits again, accepting all writes");
}

void memory_space::maintain() {
  agree_on_quota();
  // Compaction frees memory between batches, and no applied batch reports that.
  if (!std::exchange(facts_requested_, true)) ctx_.out.send(facts_request{});
  if (ctx_.leads()) history_.compact_by_age();
}

} // namespace troupe
