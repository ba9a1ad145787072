#include "actors/raft/resources/disk_stall.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

constexpr std::int64_t late_after_ms = 1'000;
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
  time_entries();
  weigh_second();
  watch_progress(ctx_.core->get_status());
}

void disk_stall::watch_progress(const raft::status& log) {
  const bool waits = log.durable_index < log.last_index;
  if (!waits || !waits_ || log.durable_index != durable_) {
    if (std::exchange(reported_, false))
      spdlog::info("raft: the disk is writing again, after a stall of {} s", waiting_ms() / 1'000);
    since_ms_ = ctx_.now_ms;
  }
  waits_ = waits;
  durable_ = log.durable_index;
  if (!hangs()) return;
  if (!std::exchange(reported_, true))
    spdlog::error("raft: the disk has been stalled for {} s with entries pending; until it recovers, this "
                  "node serves neither writes nor linearizable reads",
                  waiting_ms() / 1'000);
  // Without a majority that stores more than this node does, no other node would do better.
  if (log.commit > log.durable_index) hand_over({}, "works");
}

void disk_stall::time_entries() {
  const auto durable = ctx_.core->durable_index();
  const auto last = ctx_.core->last_index();
  if (timed_) timed_->index = std::min(timed_->index, last); // the log may have been truncated
  if (timed_ && durable >= timed_->index) {
    stays_slow_ = slow_;
    timed_.reset();
  }
  if (!timed_ && durable < last) timed_ = {last, ctx_.now_ms + late_after_ms};
  if (!timed_ || ctx_.now_ms < timed_->late_at_ms || ctx_.log.disk_full) return;
  timed_->late_at_ms = ctx_.now_ms + late_after_ms;
  late_ = timed_->was_late = true;
  // Not for a single long sync, which is left to watch_progress().
  if (!stays_slow_) return;
  const auto log = ctx_.core->get_status();
  if (log.commit < timed_->index) return;
  if (const auto faster = voter_with_faster_disk(ctx_, log, timed_->index)) hand_over(faster, "is faster");
}

void disk_stall::weigh_second() {
  const bool prompt = !had_late_ && ctx_.core->durable_index() != durable_;
  lateness_ += std::exchange(late_, false) ? late_second : prompt ? prompt_second : idle_second;
  lateness_ = std::clamp(lateness_, 0, lateness_max);
  had_late_ = timed_ && timed_->was_late;
  const bool slow = lateness_ >= (slow_ ? 1 : slow_lateness);
  if (std::exchange(slow_, slow) != slow)
    spdlog::log(slow ? spdlog::level::warn : spdlog::level::info, "raft: the disk is {}",
                slow ? "slow: entries keep waiting for more than a second" : "fast enough again");
  stays_slow_ = stays_slow_ && slow;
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
