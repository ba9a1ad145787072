#include "actors/raft/disk_stall.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

/// Changes of the lateness in a second. Without writes a disk can show little, so it is forgiven slowly.
constexpr int late_second = 10;
constexpr int prompt_second = -10;
constexpr int idle_second = -1;
constexpr int slow_lateness = 25;
constexpr int lateness_max = 60;

/// The voter with the longest log of those that have stored `entry`, and whose disks are not slow themselves.
node_id voter_with_faster_disk(const raft_context& ctx, const raft::status& log, index_t entry) {
  const raft::follower_status* best = nullptr;
  for (const auto& f : log.followers) {
    const auto* peer = ctx.peers.find(f.id);
    if (!f.voter || f.lost_log || f.match < entry || !peer) continue;
    if (peer->report && peer->report->usage.disk_slow) continue;
    if (!best || f.match > best->match) best = &f;
  }
  return best ? best->id : node_id{};
}

} // namespace

void disk_stall::maintain() {
  const auto log = ctx_.core->get_status();
  watch_delay(log);
  watch_progress(log);
}

void disk_stall::watch_progress(const raft::status& log) {
  const bool waits = log.durable_index < log.last_index;
  if (!waits || !waits_ || log.durable_index != durable_) {
    if (std::exchange(reported_, false))
      spdlog::info("raft: the disk stores entries again, after {} s", waiting_ms() / 1'000);
    since_ms_ = ctx_.now_ms;
  }
  waits_ = waits;
  durable_ = log.durable_index;
  if (!hangs()) return;
  if (!std::exchange(reported_, true))
    spdlog::error(
        "raft: the disk has stored nothing for {} s although entries wait; until it does, this node "
        "answers neither writes nor linearizable reads",
        waiting_ms() / 1'000);
  // Without a majority that stores more than this node does, no other node would do better.
  if (log.commit > log.durable_index) hand_over({}, "works");
}

void disk_stall::watch_delay(const raft::status& log) {
  const auto due = std::min(std::exchange(last_, log.last_index), log.last_index);
  const bool late = log.durable_index < due && !ctx_.log.disk_full;
  const bool progressed = log.durable_index != durable_;
  if (late)
    lateness_ += late_second;
  else
    lateness_ += progressed && !was_late_ ? prompt_second : idle_second;
  lateness_ = std::clamp(lateness_, 0, lateness_max);
  was_late_ = late;
  const bool slow = lateness_ >= (slow_ ? 1 : slow_lateness);
  if (std::exchange(slow_, slow) != slow)
    spdlog::log(slow ? spdlog::level::warn : spdlog::level::info, "raft: the disk is {}",
                slow ? "slow: entries keep waiting for more than a second" : "fast enough again");
  // Not for a single long sync, which is left to watch_progress().
  stays_slow_ = slow && (stays_slow_ || progressed);
  if (!late || !stays_slow_ || log.commit < due) return;
  if (const auto faster = voter_with_faster_disk(ctx_, log, due)) hand_over(faster, "is faster");
}

/// `to`: empty for any voter.
void disk_stall::hand_over(node_id to, const char* whose_disk) {
  if (!ctx_.leads() || ctx_.core->transferee()) return;
  if (ctx_.core->transfer_leadership(std::move(to)) != raft::transfer_outcome::begun) return;
  spdlog::info("raft: transferring the leadership to {}, whose disk {}", ctx_.core->transferee().name,
               whose_disk);
  ctx_.schedule_ready();
}

} // namespace troupe
