#include "actors/storage/wal_writer_actor.hpp"

#include "actors/messages/raft_messages.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace troupe {

namespace {

raft_actor raft_of(wal_writer_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

void fail_stop(wal_writer_pointer self, const error& e) {
  auto& s = self->state;
  if (s.stopped) return;
  s.stopped = true;
  self->send(s.supervisor, fatal_failure{code_of_failure(e), "write-ahead log: " + e.detail});
}

void request_flush(wal_writer_pointer self) {
  auto& s = self->state;
  if (s.flush_pending || s.stopped) return;
  s.flush_pending = true;
  self->send(self, flush_log{});
}

/// Stages the batches that wait for disk space.
void retry(wal_writer_pointer self) {
  if (auto done = self->state.commits->retry(); !done) return fail_stop(self, done.error());
  request_flush(self);
}

/// Does one step of preparing the next segment, so that no batch waits for the whole file.
void prepare_next(wal_writer_pointer self) {
  auto& s = self->state;
  if (!s.log->needs_next()) return;
  auto done = s.disk->with_reserve([&] { return s.log->prepare_next(); });
  if (done && !s.log->needs_next() && s.disk->is_full()) return retry(self);
  if (!done && done.error().code != errc::disk_full) fail_stop(self, done.error());
}

/// Measures a sync, unless there is nothing to write. (Not measured are the rare ones within a batch that is
/// too large for one sync.)
template <class Sync>
auto measured(wal_writer_pointer self, Sync sync) {
  auto& s = self->state;
  if (s.log->staged_bytes() == 0) return sync();
  const auto begin = std::chrono::steady_clock::now();
  auto done = sync();
  s.disk->synced(std::chrono::steady_clock::now() - begin);
  return done;
}

void flush(wal_writer_pointer self) {
  auto& s = self->state;
  s.flush_pending = false;
  auto synced = measured(self, [&] { return s.commits->sync(); });
  if (!synced) return fail_stop(self, synced.error());
  if (*synced) self->send(raft_of(self), **synced);
  if (s.staged_reset) self->send(raft_of(self), log_reset_done{*std::exchange(s.staged_reset, std::nullopt)});
  prepare_next(self);
  s.disk->report_room();
}

void persist(wal_writer_pointer self, raft::persist_batch& batch) {
  auto& s = self->state;
  bool first = !s.raft;
  s.raft = self->current_sender();
  if (first)
    if (auto started = s.disk->start(); !started) return fail_stop(self, started.error());
  if (auto added = s.commits->add(batch); !added) return fail_stop(self, added.error());
  self->mailbox().empty() ? flush(self) : request_flush(self);
}

void compact(wal_writer_pointer self, const log_compaction& c) {
  auto& s = self->state;
  auto done = s.disk->with_reserve([&] { return s.log->save_snapshot(c.meta, c.first_kept); });
  // Without space for this record the log keeps its entries until the next snapshot.
  if (!done && done.error().code == errc::disk_full) return;
  if (done) done = measured(self, [&] { return s.log->sync(); });
  if (!done) return fail_stop(self, done.error());
  s.disk->on_compaction();
  request_flush(self);
}

void reset(wal_writer_pointer self, const log_reset& r) {
  auto& s = self->state;
  s.raft = self->current_sender();
  auto done = s.commits->reset(r.meta);
  // The snapshot is installed already, so the node cannot continue with the old log.
  if (!done && lacks_disk_space(done.error()))
    done = error{errc::disk_full, "no space, not even in the reserve, to restart the log after a snapshot"};
  if (!done) return fail_stop(self, done.error());
  s.staged_reset = r.meta;
  s.disk->report();
  request_flush(self);
}

/// A full disk has its own report, and the next tick tries again.
void write_watermark(wal_writer_pointer self) {
  if (auto done = self->state.log->write_watermark(); !done && done.error().code != errc::disk_full)
    fail_stop(self, done.error());
}

void sync_watermark(wal_writer_pointer self) {
  const auto done = self->state.log->sync_watermark();
  if (done) return;
  if (done.error().code != errc::disk_full) return fail_stop(self, done.error());
  spdlog::warn("log: the next start cannot check the end of the log: {}", done.error().detail);
}

void seal(wal_writer_pointer self, const seal_segment& damaged) {
  const auto done = self->state.log->seal(damaged.sequence);
  // Without space for another segment this one stays, and its damage is found again.
  if (!done && done.error().code != errc::disk_full) return fail_stop(self, done.error());
  request_flush(self);
}

void on_tick(wal_writer_pointer self) {
  auto& s = self->state;
  if (auto done = s.disk->tick(); !done) return fail_stop(self, done.error());
  if (s.disk->is_full()) prepare_next(self);
  // Retry even if no batch waits: append() may have allocated the next segment itself, so that there was
  // nothing to prepare, and only retry() notices that the disk is no longer full.
  if (!s.stopped && (s.disk->is_full() || s.commits->has_waiting())) retry(self);
  if (!s.stopped) write_watermark(self);
  if (!s.stopped) s.disk->report_sizes();
}

} // namespace

wal_writer_actor::behavior_type wal_writer_behavior(wal_writer_pointer self,
                                                    std::shared_ptr<std::unique_ptr<storage::wal>> log,
                                                    term_t last_term, supervisor_actor supervisor) {
  auto& s = self->state;
  s.log = std::move(*log);
  s.disk.emplace(*s.log, [self](const log_health& health) {
    if (self->state.raft) self->send(raft_of(self), health);
  });
  s.commits.emplace(*s.log, *s.disk, last_term);
  s.supervisor = std::move(supervisor);
  auto unless_stopped = [self](auto handle) {
    if (!self->state.stopped) handle();
  };
  self->set_exit_handler([=](caf::exit_msg& exit) {
    if (exit.reason == caf::exit_reason::user_shutdown) unless_stopped([&] { sync_watermark(self); });
    caf::scheduled_actor::default_exit_handler(self, exit);
  });
  return {
      [=](raft::persist_batch& batch) { unless_stopped([&] { persist(self, batch); }); },
      [=](const log_compaction& c) { unless_stopped([&] { compact(self, c); }); },
      [=](const log_reset& r) { unless_stopped([&] { reset(self, r); }); },
      [=](release_log_reserve) {
        unless_stopped([&] {
          if (auto done = self->state.disk->make_space_for_snapshot(); !done) fail_stop(self, done.error());
        });
      },
      [=](const log_committed& c) {
        self->state.log->committed(c.entry.index, c.entry.term);
        unless_stopped([&] { write_watermark(self); });
      },
      [=](const seal_segment& damaged) { unless_stopped([&] { seal(self, damaged); }); },
      [=](flush_log) { unless_stopped([&] { flush(self); }); },
      [=](const tick&) { unless_stopped([&] { on_tick(self); }); },
  };
}

} // namespace troupe
