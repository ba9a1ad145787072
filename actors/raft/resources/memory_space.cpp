#include "actors/raft/resources/memory_space.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

memory_space::memory_space(raft_context& ctx)
    : ctx_(ctx), history_(ctx.options.history), policy_(ctx.options.memory_quota_bytes) {}

void memory_space::peer_reported(const node_id& peer, const peer_health& health) {
  const auto quota = health.memory_quota;
  if (quota != 0 && std::exchange(quotas_[peer], quota) != quota) agree_on_quota();
  if (health.report && ctx_.core->members().find(peer))
    ctx_.memory.peer_reported(peer, health.report->usage);
  else
    ctx_.memory.peer_lost(peer);
  if (ctx_.memory.any_full()) watch_memory();
}

/// All members hold the same state, so the voter with the least memory limits it. A voter that is away still
/// counts, because it comes back.
void memory_space::agree_on_quota() {
  auto& members = ctx_.core->members();
  auto least = ctx_.options.memory_quota_bytes;
  const node_id* whose = &ctx_.options.self;
  for (auto& m : members.members) {
    auto stated = quotas_.find(m.id);
    if (!m.voter || stated == quotas_.end() || stated->second >= least) continue;
    least = stated->second;
    whose = &m.id;
  }
  if (least != policy_.quota())
    spdlog::info("memory: the quota of the cluster is {} bytes, as configured on {}", least, whose->name);
  policy_.set_quota(least);
  std::erase_if(quotas_, [&](auto& q) { return !members.find(q.first); });
}

void memory_space::applied() {
  ctx_.memory.state_changed(ctx_.facts);
  watch_memory();
  watch_history();
}

void memory_space::facts_received() {
  facts_requested_ = false;
  ctx_.options.memory->data_bytes = ctx_.facts.logical_bytes;
  watch_memory();
}

/// The policy counts bytes that the former state has freed.
void memory_space::state_replaced() {
  history_ = history_policy{ctx_.options.history};
  ctx_.memory.state_replaced(ctx_.facts);
}

void memory_space::watch_memory() {
  auto& facts = ctx_.facts;
  // History that fills the free quota must not stop a burst of writes that outruns its compaction.
  const auto counted = facts.logical_bytes - (ctx_.options.history.uses_free_quota ? facts.history_bytes : 0);
  bool warned = policy_.warns(counted);
  if (std::exchange(warned_, warned) != warned) {
    auto percent = counted / (policy_.quota() / 100 + 1);
    spdlog::log(warned ? spdlog::level::warn : spdlog::level::info,
                "memory: {} logical bytes, {} percent of the quota", counted, percent);
  }
  ctx_.quota_reached = policy_.alarms(counted, facts.memory_alarm);
  if (!proposer_.is_ready()) return;
  // After a restart there only seems to be room, until the indexes are back.
  const bool alarm = ctx_.quota_reached || ctx_.memory.any_full() ||
                     (facts.memory_alarm && ctx_.memory.indexes_are_building());
  if (alarm == facts.memory_alarm) {
    // Not only once a second: fast writes can fill what lies between the two thresholds in less.
    if (drops_history()) compact(facts.revision, "memory is short");
    return;
  }
  command c;
  c.body = set_memory_alarm{alarm};
  if (!proposer_.propose(c)) return;
  if (ctx_.quota_reached)
    spdlog::error("memory: the quota of {} bytes is reached, refusing writes that add data", policy_.quota());
  else if (alarm)
    spdlog::error("memory: {} is close to its limit, refusing writes that add data",
                  ctx_.memory.fullest().first.name);
  else
    spdlog::info("memory: below the quota and the limits again, accepting all writes");
}

bool memory_space::drops_history() const {
  const auto& facts = ctx_.facts;
  return policy_.compacts_history(facts.logical_bytes, facts.memory_alarm) ||
         ctx_.memory.history_is_in_the_way(facts.history_bytes);
}

/// Not only once a second either: values that are replaced over and over fill a gigabyte in a few seconds.
void memory_space::watch_history() {
  auto& facts = ctx_.facts;
  // On every node, so that any of them can lead.
  auto due =
      history_.due_by_bytes(facts.history_bytes_ever, facts.history_bytes, facts.revision, facts.compacted,
                            policy_.room_for_history(facts.logical_bytes - facts.history_bytes));
  if (due && proposer_.is_ready())
    compact(*due, ctx_.options.history.uses_free_quota ? "memory_quota_bytes has no more room for it"
                                                       : "it has reached history_keep_bytes");
}

void memory_space::maintain() {
  agree_on_quota();
  // Compaction frees memory between batches, and no applied batch reports that.
  if (!std::exchange(facts_requested_, true)) ctx_.out.send(facts_request{});
  if (ctx_.leads()) compact_by_age();
}

void memory_space::compact_by_age() {
  auto& facts = ctx_.facts;
  // A snapshot holds history too: without history the next snapshot needs less of the full disk.
  if (ctx_.log.disk_full) return compact(facts.revision, "the disk is full");
  if (drops_history()) return; // watch_memory() does
  const bool keeps = ctx_.options.history.keep_newest_deletions && facts.newest_may_delete;
  const auto newest = keeps && facts.revision ? facts.revision - 1 : facts.revision;
  // The memory alarm must not wait until this entry is applied.
  if (auto due = history_.due(ctx_.now_ms, newest, facts.compacted))
    compact(*due, "it has reached history_keep_revisions", /*awaited=*/false);
}

void memory_space::compact(revision_t below, std::string_view cause, bool awaited) {
  if (ctx_.facts.compacted >= below) return;
  command c;
  c.body = compact_history{below};
  if (!(awaited ? proposer_.propose(c) : ctx_.propose(c))) return;
  spdlog::debug("history: {} bytes, compacting below revision {}", ctx_.facts.history_bytes, below.value);
  if (const auto left_ms = history_.cut_short_to(below, ctx_.now_ms)) report_history_cut(*left_ms, cause);
}

void memory_space::report_history_cut(std::int64_t left_ms, std::string_view cause) {
  constexpr std::int64_t warn_every_ms = std::int64_t{10} * 60 * 1000;
  ++history_cuts_;
  if (next_cut_warning_ && !next_cut_warning_->passed(ctx_.now_ms)) return;
  next_cut_warning_ = ctx_.due_in(warn_every_ms);
  spdlog::warn("history: cut to at most {} s instead of history_keep_time, {} s, because {}",
               left_ms / 1000 + 1, ctx_.options.history.keep_ms / 1000, cause);
}

} // namespace troupe
