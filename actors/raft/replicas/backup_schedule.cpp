#include "actors/raft/replicas/backup_schedule.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

backup_schedule::backup_schedule(raft_context& ctx, client_reads& reads, snapshot_schedule& snapshots)
    : ctx_(ctx), reads_(reads), snapshots_(snapshots), status_{ctx.options.backup.target} {
  if (is_on()) ctx_.archive_needs_after = index_t{};
}

void backup_schedule::uploader_started() {
  has_uploader_ = true;
  leader_changed();
}

void backup_schedule::leader_changed() {
  if (uploads_) ctx_.out.send(stop_uploading{});
  uploads_ = has_uploader_ && ctx_.leads() && ctx_.replica != replica_state::quarantined;
  phase_ = phase::idle;
  ++rounds_;
  next_round_ms_ = next_full_ms_ = full_pause_ms_ = 0;
  wanted_.reset();
  if (is_on()) peer_reported_ms_ = ctx_.now_ms;
}

/// Entries of earlier terms may have been committed long ago.
void backup_schedule::note_commit(const std::vector<entry>& entries) {
  const auto own = std::ranges::lower_bound(entries, ctx_.core->term(), {}, &entry::term);
  if (own != entries.end()) times_.add(own->index, entries.back().index, ctx_.options.unix_ms());
}

std::int64_t backup_schedule::time_of(index_t index, std::int64_t confirmed_ms) const {
  return std::max(confirmed_ms, times_.of(index).value_or(0));
}

void backup_schedule::advance() {
  if (!uploads_ || !ctx_.leads()) return;
  advance_snapshot();
  // A follower that installs the snapshot cannot archive the entries before it.
  const bool has_new_snapshot = snapshots_.newest().index != snapshot_seen_;
  if (phase_ == phase::idle && (ctx_.now_ms >= next_round_ms_ || has_new_snapshot)) confirm();
  if (phase_ == phase::applying && ctx_.facts.applied >= order_.last) {
    const auto confirmed_ms = order_.unix_ms;
    fix_order();
    if (order_.unix_ms > confirmed_ms) confirm_again();
  }
  if (phase_ == phase::syncing && ctx_.core->durable_index() >= order_.last) {
    phase_ = phase::uploading;
    auto order = order_;
    order.times = times_;
    ctx_.out.send(std::move(order));
  }
}

void backup_schedule::advance_snapshot() {
  if (!wanted_) return;
  if (snapshots_.newest().index >= wanted_->covers) {
    if (phase_ == phase::idle) next_round_ms_ = 0;
    lacks_snapshot_ = false;
  } else if (snapshots_.is_writing()) {
    return;
  } else if (wanted_->asked++ == 0) {
    snapshots_.write();
  } else {
    wanted_.reset();
    lacks_snapshot_ = true;
  }
}

void backup_schedule::confirm() {
  phase_ = phase::confirming;
  snapshot_seen_ = snapshots_.newest().index;
  next_round_ms_ = ctx_.now_ms + ctx_.options.backup.log_every_ms;
  reads_.confirm_leadership([this, round = ++rounds_, unix_ms = ctx_.options.unix_ms()](auto commit) {
    if (round != rounds_) return;
    phase_ = commit ? phase::applying : phase::idle;
    if (commit)
      order_ = {ctx_.core->members().cluster, ctx_.core->term(), *commit, {}, unix_ms};
    else
      next_round_ms_ = 0;
  });
}

/// A deposed leader may see its last entries commit long after its successor has, and would date them too
/// late.
void backup_schedule::confirm_again() {
  phase_ = phase::confirming;
  reads_.confirm_leadership([this, round = rounds_](auto commit) {
    if (round != rounds_) return;
    phase_ = commit ? phase::syncing : phase::idle;
    if (!commit) next_round_ms_ = 0;
  });
}

/// Only the applied entry has a known revision.
void backup_schedule::fix_order() {
  phase_ = phase::syncing;
  order_.last = ctx_.facts.applied;
  order_.revision = ctx_.facts.revision;
  order_.unix_ms = time_of(order_.last, order_.unix_ms);
  order_.log_time_offset_ms = ctx_.options.unix_ms() - ctx_.core->log_time_ms();
  order_.disk_full = ctx_.log.disk_full;
  order_.reported = status_.revision;
  order_.doubted_ms = ctx_.quarantine_unix_ms;
  const auto& snapshot = snapshots_.newest();
  if (!wanted_ || snapshot.index < wanted_->covers || snapshot.index > order_.last) return;
  order_.snapshot = {snapshot.index, snapshot.term, time_of(snapshot.index, wanted_->unix_ms)};
  wanted_.reset();
}

void backup_schedule::uploader_reported(const upload_progress& progress) {
  if (!uploads_ || progress.term != ctx_.core->term()) return;
  const auto& report = progress.report;
  const auto retry_after_ms = std::min(ctx_.options.backup.log_every_ms, retry_ms);
  // Without a listing of the target, what an earlier leader has reported still holds.
  if (report.newest || report.needed_after) {
    if (report.full_unix_ms != status_.full_unix_ms) {
      next_full_ms_ = full_pause_ms_ = 0;
      next_round_ms_ = std::min(next_round_ms_, ctx_.now_ms + retry_after_ms);
    }
    const auto newest = report.newest.value_or(backup::archived{});
    status_ = {status_.target, newest.revision, newest.unix_ms, report.full_unix_ms};
  }
  status_.problem = report.problem.empty() && lacks_snapshot_
                        ? "the leader could not write a snapshot for the full backup; its log says why"
                        : report.problem;
  if (report.needed_after) {
    ctx_.archive_needs_after = report.needed_after;
    if (!wanted_) times_.forget_until(*report.needed_after);
  }
  if (!progress.answers_order) return;
  phase_ = phase::idle;
  if (!status_.problem.empty()) next_round_ms_ = std::min(next_round_ms_, ctx_.now_ms + retry_after_ms);
  if (!report.wants_snapshot || wanted_ || ctx_.now_ms < next_full_ms_) return;
  wanted_ = {order_.last, order_.unix_ms};
  full_pause_ms_ = std::min(std::max(2 * full_pause_ms_, retry_after_ms), full_pause_ms_max);
  next_full_ms_ = ctx_.now_ms + full_pause_ms_;
}

void backup_schedule::peer_reported(const node_id& from, const backup_progress& progress) {
  const bool of_leader = from == ctx_.core->leader();
  if (!of_leader && !ctx_.leads()) return;
  const auto& own = ctx_.options.backup;
  const bool has_own_target = progress.status.target == own.target;
  if (is_on() && (!has_own_target || progress.key_id != own.key_id)) {
    mismatch_ = from.name + " has " +
                (has_own_target ? "another key, or none" : "the target " + progress.status.target) +
                "; give all nodes the same [backup]";
    mismatch_until_ms_ = ctx_.now_ms + report_valid_ms;
  }
  if (!of_leader && is_on()) return;
  // The leader's progress says nothing about another target.
  status_ = has_own_target || !is_on() ? progress.status : backup_status{own.target};
  peer_reported_ms_ = ctx_.now_ms;
  if (!is_on()) return;
  ctx_.archive_needs_after = progress.needed_after;
  times_.forget_until(progress.needed_after);
}

void backup_schedule::maintain() {
  if (!is_on()) return;
  const auto tell = [this](const connected_peer& peer) {
    ctx_.send_if_known(peer, backup_progress{status_, *ctx_.archive_needs_after, ctx_.options.backup.key_id},
                       levels::replica_checks);
  };
  if (ctx_.leads())
    for (const auto& [id, peer] : ctx_.peers.connected())
      tell(peer);
  else if (const auto* leader = ctx_.leader_link();
           leader && (ctx_.now_ms - peer_reported_ms_ > report_valid_ms || ctx_.now_ms < mismatch_until_ms_))
    tell(*leader);
}

std::optional<backup_status> backup_schedule::status() const {
  const bool is_fresh = !status_.target.empty() && ctx_.now_ms - peer_reported_ms_ <= report_valid_ms;
  if (!is_on() && !is_fresh) return std::nullopt;
  auto now = status_;
  if (now.problem.empty() && ctx_.now_ms < mismatch_until_ms_) now.problem = mismatch_;
  if (ctx_.has_leader() && (ctx_.leads() ? !is_on() : !is_fresh))
    now.problem = "the leader " + ctx_.core->leader().name + " has no [backup], or an older version";
  return now;
}

} // namespace troupe
