#include "actors/raft/resources/snapshot_schedule.hpp"

#include "actors/audit.hpp"
#include "actors/raft/requests/refusals.hpp"
#include "base/assert.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

snapshot_schedule::snapshot_schedule(raft_context& ctx, const raft_start& found)
    : ctx_(ctx), policy_(ctx.options.snapshots), newest_is_sparse_(found.snapshot_is_sparse) {
  if (found.recovered) policy_.reset(found.recovered->snapshot, found.snapshot_bytes);
}

void snapshot_schedule::accept(const request& r, const answer_sink_actor& caller) {
  if (!ctx_.core) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  if (requests_.add(caller, r.id, r.timeout_ms, {ctx_.facts.applied})) write();
}

void snapshot_schedule::accept(const request& r, const backup_request& backup,
                               const answer_sink_actor& caller) {
  if (!ctx_.core) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  // A stale backup waits for the replay of the log, like a stale read.
  const auto covers = std::max(backup.covers, ctx_.replay.committed);
  if (backup.offset > 0 || (newest().index >= covers && !newest_is_damaged_)) {
    if (backup.offset == 0)
      audit("by={} takes a backup at log index {}", ctx_.facts.access.name_of(r.from.caller),
            newest().index.value);
    backups_silent_ = ctx_.due_in(backup_silence_ms + 1'000);
    return ctx_.out.send(backup_read{caller, r.id, backup, ctx_.due_in(backup_silence_ms)});
  }
  if (failed_) return ctx_.answers.refuse(caller, r.id, failed_->why);
  // A node that lacks the entry applies it first.
  if (!running_ && ctx_.facts.applied >= covers) write();
  ctx_.answers.add(caller, answer{r.id, backup_part{backup.covers, 0, {}}});
}

void snapshot_schedule::write() {
  if (!std::exchange(running_, true)) policy_.begun();
  ctx_.out.send(snapshot_trigger{ctx_.log.disk_full, writes_sparse()});
}

void snapshot_schedule::advance() {
  const auto& values = ctx_.options.memory->values;
  if (values && tending_.use_count() == 1 && ctx_.now_ms >= next_tending_ms_ &&
      values->has_work(ctx_.log.disk_full))
    ctx_.out.send(tend_values{ctx_.log.disk_full, tending_});
}

void snapshot_schedule::maintain() {
  // After a crash, stale reads may see the snapshot until there is a leader. It must not be open to
  // everybody.
  const bool is_open = newest().index < ctx_.facts.access.on_since() && !failed_;
  if (!ctx_.log.disk_full && !running_ && (is_open || policy_.is_due(ctx_.facts.applied))) write();
  // A complete snapshot is a second copy of the values on disk.
  if (writes_sparse() && newest().index && !newest_is_sparse_ && !running_ && !failed_ && !received_) write();
  if (writes_sparse() && would_free_log() && ctx_.options.memory->values->is_snapshot_due(policy_.bytes()))
    write();
  verify_and_repair();
  compact_log();
  close_silent_backups();
  if (failed_ && failed_->told_until.passed(ctx_.now_ms)) failed_.reset();
}

void snapshot_schedule::verify_and_repair() {
  if (++seconds_ % verify_period_s != 0) return;
  if (newest().index || ctx_.options.memory->values)
    ctx_.out.send(verify_snapshot_part{verify_snapshot_bytes});
  if (!damaged_log_end_) ctx_.out.send(verify_log_part{verify_log_bytes});
  repair();
}

void snapshot_schedule::replace_newest() {
  ++damaged_.snapshots;
  newest_is_damaged_ = true;
  repair();
}

void snapshot_schedule::replace_log(const log_damaged& found) {
  ++damaged_.log_segments;
  ctx_.out.send(seal_segment{found.segment});
  damaged_log_end_ = ctx_.core->last_index();
  repair();
}

/// Entries that have been truncated since need no snapshot.
std::optional<index_t> snapshot_schedule::damaged_log_end() const {
  if (!damaged_log_end_) return std::nullopt;
  return std::min(*damaged_log_end_, ctx_.core->last_index());
}

/// Called again in each period, because the disk may be full, or entries not committed yet.
void snapshot_schedule::repair() {
  const auto end = damaged_log_end();
  const bool covers_log = end && newest().index < *end && *end <= ctx_.facts.applied;
  if (!running_ && (newest_is_damaged_ || covers_log)) write();
}

void snapshot_schedule::close_silent_backups() {
  if (!backups_silent_) return;
  ctx_.out.send(close_silent{ctx_.now_ms});
  if (backups_silent_->passed(ctx_.now_ms)) backups_silent_.reset();
}

void snapshot_schedule::log_grew(const std::vector<entry>& entries) {
  std::uint64_t bytes = 0;
  for (auto& e : entries)
    bytes += e.cost();
  policy_.log_grew(entries.back().index, bytes);
}

void snapshot_schedule::reported(const snapshot_report& r) {
  if (!r.ok && r.disk_full && !ctx_.log.disk_full) ctx_.out.send(release_log_reserve{});
  if (r.disk_full) next_tending_ms_ = ctx_.now_ms + 1'000;
  if (r.is_about_values) return;
  running_ = false;
  if (r.ok && r.meta.index >= newest().index) newest_is_damaged_ = false;
  if (r.ok && std::pair{r.meta.index, r.is_sparse} > std::pair{newest().index, newest_is_sparse_}) {
    newest_is_sparse_ = r.is_sparse;
    policy_.written(r.meta, r.bytes);
    compact_log(true);
  }
  const refusal not_written{refusal_kind::disk_full, 5'000, r.why_not};
  if (!r.ok) failed_ = failed_snapshot{not_written, ctx_.due_in(failure_told_ms)};
  requests_.for_each([&](auto& w) {
    if (!r.ok) return requests_.reply(w, not_written);
    // The request came while this snapshot was being written, and the snapshot lacks entries that were
    // applied by then.
    if (r.meta.index < w.applied) return;
    requests_.reply(w, snapshot_result{r.meta.index, r.meta.term, r.bytes});
  });
  if (requests_.size() > 0) write();
}

void snapshot_schedule::compact_log() {
  compact_log(false);
}

/// Followers keep the entries too, because one of them may upload them as the next leader.
index_t snapshot_schedule::first_for_archive(bool has_space) const {
  const bool keeps = !ctx_.options.backup.target.empty() && has_space && !ctx_.log.disk_full &&
                     ctx_.log.bytes <= policy_.usual_log_bytes() + ctx_.options.backup.backlog_bytes;
  return (keeps ? archived_ : newest().index) + 1;
}

/// `is_new_snapshot`: reports the snapshot to the core and the log even if there are few entries to remove.
void snapshot_schedule::compact_log(bool is_new_snapshot) {
  // While the newest snapshot is damaged, a start needs the one before it and the log from there on.
  if (!newest().index || received_ || newest_is_damaged_) return;
  if (const auto& values = ctx_.options.memory->values; values && newest_is_sparse_)
    policy_.set_value_bytes(values->usage().logical_bytes);
  auto s = ctx_.core->get_status();
  // Beyond this, a snapshot brings a read replica further than the log would.
  if (ctx_.log.bytes > policy_.usual_log_bytes() + ctx_.facts.logical_bytes)
    std::erase_if(s.followers, [&](const auto& f) { return is_read_replica(s.members.find(f.id)->storage); });
  // The next snapshot and the log need the disk more than followers need old entries.
  const bool is_measured = ctx_.log.bytes > 0; // not until the WAL writer's first report
  bool has_space = !is_measured || ctx_.log.space >= ctx_.log.bytes + policy_.bytes();
  auto first = std::max(s.first_index, std::min(policy_.first_kept(s, has_space, ctx_.log.disk_full),
                                                first_for_archive(has_space)));
  auto removable = newest().index + 1 - std::min(s.first_index, newest().index + 1);
  if (const auto end = damaged_log_end(); end && *end <= newest().index) {
    spdlog::info("log: dropping the damaged part; the snapshot has its entries, up to {}", end->value);
    damaged_log_end_.reset();
    first = std::max(first, *end + 1);
  } else if (!is_new_snapshot && (first - s.first_index) * 4 <= removable) {
    return;
  }
  ctx_.core->snapshot_written(newest(), first);
  ctx_.out.send(log_compaction{newest(), first});
}

void snapshot_schedule::received(const snapshot_received& r) {
  policy_.reset(r.meta, r.bytes);
  newest_is_damaged_ = newest_is_sparse_ = false;
  received_ = r;
  ctx_.out.send(log_reset{r.meta});
}

void snapshot_schedule::log_was_reset(const log_reset_done& r) {
  TROUPE_ASSERT(received_ && received_->meta == r.meta, "the log is only reset for a received snapshot");
  ctx_.core->snapshot_installed(r.meta, received_->leader_time_ms);
  received_.reset();
}

void snapshot_schedule::refuse_overdue() {
  requests_.refuse_overdue([](auto&) {
    return refusal{refusal_kind::timed_out, 0, "the snapshot is still being written"};
  });
}

} // namespace troupe
