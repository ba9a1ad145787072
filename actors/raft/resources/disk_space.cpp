#include "actors/raft/resources/disk_space.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// A node whose disk is full repeats that within this time.
constexpr std::int64_t statement_valid_ms = 3'000;
/// Between snapshots that are to free log space: the last one could not be written, or freed too little.
constexpr std::int64_t snapshot_period_ms = 10'000;

} // namespace

void disk_space::log_changed(const log_health& now) {
  bool changed = now.disk_full != ctx_.log.disk_full;
  ctx_.log = now;
  if (!ctx_.core || !changed) return;
  for (auto& [id, peer] : ctx_.peers.connected())
    state_health(peer);
  snapshots_.compact_log();
  next_snapshot_ms_ = ctx_.now_ms;
  free_space();
}

void disk_space::state_health(const connected_peer& to) {
  ctx_.send(to, peer_health{ctx_.log.disk_full, ctx_.own_quota(), ctx_.own_report});
}

void disk_space::peer_connected(const connected_peer& peer) {
  state_health(peer);
}

void disk_space::peer_reported(const node_id& peer, bool disk_full) {
  if (disk_full)
    full_peers_.insert_or_assign(peer, ctx_.due_in(statement_valid_ms));
  else
    full_peers_.erase(peer);
}

bool disk_space::is_full(const node_id& member) const {
  if (member == ctx_.options.self) return ctx_.log.disk_full;
  return full_peers_.contains(member);
}

void disk_space::tell_peers() {
  for (auto& [id, peer] : ctx_.peers.connected())
    state_health(peer);
}

void disk_space::maintain() {
  tell_peers();
  free_space();
}

void disk_space::free_space() {
  erase_values_if(full_peers_, [&](auto& p) { return p.second.passed(ctx_.now_ms); });
  if (!ctx_.log.disk_full) return;
  if (snapshots_.would_free_log() && ctx_.now_ms >= next_snapshot_ms_) {
    next_snapshot_ms_ = ctx_.now_ms + snapshot_period_ms;
    snapshots_.write();
  }
  if (ctx_.leads() && !ctx_.core->transferee()) transfer_leadership();
}

/// To the voter that holds most of the log, of those that have space.
void disk_space::transfer_leadership() {
  auto s = ctx_.core->get_status();
  const raft::follower_status* transferee = nullptr;
  for (auto& f : s.followers)
    if (f.voter && !f.snapshot && !f.lost_log &&
        f.ticks_since_contact < ctx_.options.core.election_ticks_min && !full_peers_.contains(f.id) &&
        (!transferee || f.match > transferee->match))
      transferee = &f;
  if (!transferee || ctx_.core->transfer_leadership(transferee->id) != raft::transfer_outcome::begun) return;
  spdlog::info("raft: transferring the leadership to {}, which has space on its disk", transferee->id.name);
  ctx_.schedule_ready();
}

} // namespace troupe
