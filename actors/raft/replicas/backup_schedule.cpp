#include "actors/raft/replicas/backup_schedule.hpp"

#include "base/checksum.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

backup_schedule::backup_schedule(raft_context& ctx, client_reads& reads, snapshot_schedule& snapshots,
                                 const replica_check& replicas)
    : ctx_(ctx), reads_(reads), snapshots_(snapshots),
      replicas_(replicas), status_{ctx.options.backup.target} {}

void backup_schedule::uploader_started() {
  has_uploader_ = true;
  leader_changed();
}

void backup_schedule::leader_changed() {
  // The last upload may need the full backup that is under way.
  const bool goes_on = stop_ && ctx_.replica != replica_state::quarantined;
  if (std::exchange(leading_, std::nullopt) && !goes_on) ctx_.out.send(stop_uploading{});
  if (has_uploader_ && ctx_.leads() && ctx_.replica != replica_state::quarantined) leading_ = leading{};
  if (leading_) led_in_ = ctx_.core->term();
  if (leading_ && stop_) stop_->has_led = true;
  ++rounds_;
  flushes_.leader_changed();
  if (is_on()) peer_reported_ms_ = ctx_.now_ms;
}

void backup_schedule::note_commit(const std::vector<entry>& entries) {
  if (stop_) stop_->seen.add(entries.front().index, entries.back().index, ctx_.options.unix_ms());
  if (!leading_) return;
  const auto own = std::ranges::lower_bound(entries, ctx_.core->term(), {}, &entry::term);
  if (own != entries.end()) times_.add(own->index, entries.back().index, ctx_.options.unix_ms());
}

std::int64_t backup_schedule::time_of(index_t index, std::int64_t confirmed_ms) const {
  return std::max(confirmed_ms, times_.of(index).value_or(0));
}

void backup_schedule::advance() {
  flushes_.ask_and_refuse_overdue();
  if (!leading_ || !ctx_.leads()) return;
  if (leading_->step == phase::uploading && ctx_.now_ms - leading_->ordered_ms > upload_ms_max &&
      !std::exchange(leading_->has_failed, true)) {
    status_.problem = "an upload has not ended within " + std::to_string(upload_ms_max / 1'000) +
                      " s: the target hangs, or is slow";
    spdlog::error("backup: FAILING: {}", status_.problem);
  }
  advance_snapshot();
  // A follower that installs the snapshot cannot archive the entries before it.
  const bool has_new_snapshot = snapshots_.newest().index != leading_->snapshot_seen;
  if (leading_->step == phase::idle &&
      (ctx_.now_ms >= leading_->next_round_ms || has_new_snapshot || flushes_.wants_round()))
    confirm();
  if (leading_->step == phase::applying && ctx_.facts.applied >= order_.last) {
    const auto confirmed_ms = order_.unix_ms;
    fix_order();
    if (order_.unix_ms > confirmed_ms) confirm_again();
  }
  if (leading_->step == phase::syncing && ctx_.core->durable_index() >= order_.last) {
    leading_->step = phase::uploading;
    leading_->ordered_ms = ctx_.now_ms;
    auto order = order_;
    order.times = times_;
    order.is_flush = flushes_.round_is_awaited();
    ctx_.out.send(std::move(order));
  }
}

void backup_schedule::advance_snapshot() {
  if (!leading_->wanted) return;
  if (snapshots_.newest().index >= leading_->wanted->covers) {
    if (leading_->step == phase::idle) leading_->next_round_ms = 0;
    leading_->lacks_snapshot = false;
  } else if (snapshots_.is_writing()) {
    return;
  } else if (leading_->wanted->asked++ == 0) {
    snapshots_.write();
  } else {
    leading_->wanted.reset();
    leading_->lacks_snapshot = true;
    if (flushes_.round_is_awaited()) leading_->next_round_ms = 0;
  }
}

void backup_schedule::confirm() {
  leading_->step = phase::confirming;
  if (flushes_.wants_round()) leading_->next_full_ms = 0; // the cause of a failure may be repaired
  flushes_.round_begins();
  leading_->snapshot_seen = snapshots_.newest().index;
  leading_->next_round_ms = ctx_.now_ms + ctx_.options.backup.log_every_ms;
  reads_.confirm_leadership([this, round = ++rounds_, unix_ms = ctx_.options.unix_ms()](auto commit) {
    if (round != rounds_) return;
    leading_->step = commit ? phase::applying : phase::idle;
    if (commit)
      order_ = {ctx_.core->members().cluster, ctx_.core->term(), *commit, {}, unix_ms};
    else
      leading_->next_round_ms = 0;
  });
}

void backup_schedule::confirm_again() {
  leading_->step = phase::confirming;
  reads_.confirm_leadership([this, round = rounds_](auto commit) {
    if (round != rounds_) return;
    leading_->step = commit ? phase::syncing : phase::idle;
    if (!commit) leading_->next_round_ms = 0;
  });
}

void backup_schedule::fix_order() {
  leading_->step = phase::syncing;
  order_.last = ctx_.facts.applied;
  order_.revision = ctx_.facts.revision;
  order_.unix_ms = time_of(order_.last, order_.unix_ms);
  order_.log_time_offset_ms = ctx_.options.unix_ms() - ctx_.core->log_time_ms();
  order_.disk_full = ctx_.log.disk_full;
  order_.reported = status_.revision;
  order_.reached = remembered_end();
  order_.doubted_ms = replicas_.quarantine_unix_ms();
  const auto& snapshot = snapshots_.newest();
  if (!leading_->wanted || snapshot.index < leading_->wanted->covers || snapshot.index > order_.last) return;
  order_.snapshot = {snapshot.index, snapshot.term, time_of(snapshot.index, leading_->wanted->unix_ms)};
  leading_->wanted.reset();
}

set_archive backup_schedule::own_archive(index_t reached) const {
  return {ctx_.core->members().cluster, crc32c(ctx_.options.backup.target), reached};
}

index_t backup_schedule::remembered_end() const {
  const auto& known = ctx_.facts.archive;
  return known == own_archive(known.reached) ? known.reached : index_t{};
}

bool backup_schedule::has_to_remember(index_t reached) {
  if (ctx_.facts.level < levels::remembered_archive || remembered_end()) return false;
  return !proposer_.is_ready() || proposer_.propose({{}, {}, own_archive(reached)});
}

void backup_schedule::uploader_reported(const upload_progress& progress) {
  if (!leading_ || progress.term != ctx_.core->term()) return;
  auto& lead = *leading_;
  const auto& report = progress.report;
  const auto retry_after_ms = std::min(ctx_.options.backup.log_every_ms, retry_ms);
  // Without a listing of the target, what an earlier leader has reported still holds.
  if (report.newest || report.needed_after) {
    if (report.full_unix_ms != status_.full_unix_ms) {
      lead.next_full_ms = lead.full_pause_ms = 0;
      lead.next_round_ms =
          flushes_.round_is_awaited() ? 0 : std::min(lead.next_round_ms, ctx_.now_ms + retry_after_ms);
    }
    const auto newest = report.newest.value_or(backup::archived{});
    status_ = {status_.target, newest.revision, newest.unix_ms, report.full_unix_ms};
  }
  status_.problem = report.problem.empty() && lead.lacks_snapshot
                        ? "the leader could not write a snapshot for the full backup; its log says why"
                        : report.problem;
  lead.has_failed = !status_.problem.empty();
  if (!lead.has_failed) status_.problem = report.removal_problem;
  if (report.needed_after) {
    snapshots_.set_archived(*report.needed_after);
    if (!lead.wanted) times_.forget_until(*report.needed_after);
  }
  if (!progress.answers_order) {
    if (lead.has_failed && flushes_.round_is_awaited()) lead.next_round_ms = 0;
    return;
  }
  lead.step = phase::idle;
  if (report.wants_snapshot && !lead.wanted && ctx_.now_ms >= lead.next_full_ms) {
    lead.wanted = {order_.last, order_.unix_ms};
    lead.full_pause_ms = std::min(std::max(2 * lead.full_pause_ms, retry_after_ms), full_pause_ms_max);
    lead.next_full_ms = ctx_.now_ms + lead.full_pause_ms;
  }
  const bool tries_again = report.awaits_full || (report.wants_snapshot && lead.wanted);
  if (report.is_current && has_to_remember(report.newest->last)) {
    if (flushes_.round_is_awaited()) lead.next_round_ms = 0;
  } else if (report.is_current && report.newest->last >= order_.last)
    flushes_.round_ended(report.newest->revision, {});
  else if (lead.has_failed && !tries_again)
    flushes_.round_ended({}, status_.problem);
  if (lead.has_failed) lead.next_round_ms = std::min(lead.next_round_ms, ctx_.now_ms + retry_after_ms);
}

void backup_schedule::stopping() {
  stop_ = last_upload{leading_.has_value()};
  if (!leading_) return;
  reads_.confirm_leadership([this, unix_ms = ctx_.options.unix_ms()](auto commit) {
    if (commit && has_uploader_) stop_->confirmed_ms = unix_ms;
  });
}

void backup_schedule::end() {
  has_uploader_ = false;
  leader_changed();
  if (ctx_.facts.revision > status_.revision)
    spdlog::info("backup: the revisions {} to {} are not known to be archived", status_.revision.value + 1,
                 ctx_.facts.revision.value);
  else if (status_.restorable_unix_ms != 0)
    spdlog::info("backup: the archive reaches revision {}", status_.revision.value);
  if (!stop_) stop_ = last_upload{};
  // A follower may have acknowledged what this node has not applied yet.
  stop_->awaited = stop_->has_led ? ctx_.core->commit() : index_t{};
  applied();
}

void backup_schedule::send_last_order() {
  stop_->awaited.reset();
  const auto last = ctx_.facts.applied;
  // Only a leader knows when its entries were committed.
  const auto seen_ms = stop_->has_led ? stop_->seen.of(last).value_or(0) : 0;
  const auto unix_ms = time_of(last, std::max(stop_->confirmed_ms, seen_ms));
  backup::upload_order order{.cluster = {},
                             .term = led_in_,
                             .last = {},
                             .revision = ctx_.facts.revision,
                             .unix_ms = unix_ms,
                             .times = times_,
                             .is_last = true};
  if (unix_ms != 0 && ctx_.replica != replica_state::quarantined) {
    order.cluster = ctx_.core->members().cluster;
    order.last = last;
    order.reached = remembered_end();
    order.log_time_offset_ms = ctx_.options.unix_ms() - ctx_.core->log_time_ms();
  }
  ctx_.out.send(std::move(order));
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
  snapshots_.set_archived(progress.needed_after);
  times_.forget_until(progress.needed_after);
}

void backup_schedule::maintain() {
  if (!is_on()) return;
  const auto tell = [this](const connected_peer& peer) {
    ctx_.send(peer, backup_progress{status_, snapshots_.archived(), ctx_.options.backup.key_id});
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
  if (ctx_.now_ms < mismatch_until_ms_) now.problem += (now.problem.empty() ? "" : "; ") + mismatch_;
  if (ctx_.has_leader() && (ctx_.leads() ? !is_on() : !is_fresh))
    now.problem = "the leader " + ctx_.core->leader().name + " has no [backup], or an older version";
  return now;
}

} // namespace troupe
