#include "actors/storage/snapshotter_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/storage/snapshot_room.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/folder/divergence_file.hpp"
#include "storage/log/segment.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

raft_actor raft_of(snapshotter_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

void fail_stop(snapshotter_pointer self, const error& e) {
  self->send(self->state.supervisor, fatal_failure{code_of_failure(e), "snapshot: " + e.detail});
}

void give_up(snapshotter_pointer self, std::string why, bool disk_full = false) {
  auto& s = self->state;
  spdlog::error("snapshot: not written: {}", why);
  if (s.current && s.current->read_view != 0) self->send(s.storage, close_read_view{s.current->read_view});
  s.current.reset();
  self->send(raft_of(self), snapshot_report{false, {}, 0, std::move(why), disk_full});
}

/// A full disk is reported and the snapshot retried later. After any other error the content on disk is
/// unknown, and the node stops.
void write_failed(snapshotter_pointer self, const error& e) {
  bool disk_full = e.code == errc::disk_full;
  if (!disk_full) fail_stop(self, e);
  give_up(self, e.detail, disk_full);
}

void remove_old(snapshotter_pointer self, const storage::snapshot_info& newest,
                bool keep_only_newest = false) {
  auto& s = self->state;
  // An open file uses disk space even after its removal. Followers that were receiving an older snapshot
  // restart with the newest.
  // Backups begin again, too.
  if (keep_only_newest) {
    std::erase_if(s.sources, [&](auto& source) { return source.first != newest.meta.index; });
    s.backups.close_all_but(newest.meta.index);
  }
  // An older snapshot would keep deleted values on disk, and shares the others, damaged or not.
  if (const auto& values = s.memory->values) {
    keep_only_newest = true;
    values->forget_snapshots_before(newest.meta.index);
  }
  auto removed = storage::remove_old_snapshots(*s.files, s.folder, newest,
                                               keep_only_newest ? 1 : storage::snapshots_kept);
  if (!removed) spdlog::warn("snapshot: old files were not removed: {}", removed.error().detail);
}

bool is_damage(const error& e) {
  return e.code == errc::corrupt || e.code == errc::not_found;
}

/// The state in memory is intact, so damage costs only a new snapshot. Any other error stops the node.
void read_failed(snapshotter_pointer self, index_t snapshot, const error& e) {
  auto& s = self->state;
  if (!is_damage(e)) return fail_stop(self, e);
  spdlog::error("snapshot: DAMAGED, and will be replaced; check the disk: {}", e.detail);
  s.sources.erase(snapshot);
  s.backups.close(snapshot);
  if (!s.newest || s.newest->meta.index != snapshot) return;
  s.damaged = std::exchange(s.newest, std::nullopt);
  s.verified.reset();
  self->send(raft_of(self), snapshot_damaged{});
}

/// Otherwise it would count among the snapshots that are kept, in place of an intact one.
void remove_damaged(snapshotter_pointer self) {
  auto& s = self->state;
  if (auto gone = s.files->remove(s.damaged->path); !gone && gone.error().code != errc::not_found)
    spdlog::warn("snapshot: the damaged file was not removed: {}", gone.error().detail);
}

void set_newest(snapshotter_pointer self, const storage::snapshot_info& info) {
  auto& s = self->state;
  // A snapshot from the leader may have been installed while this one was written.
  if (const auto& known = s.damaged ? s.damaged : s.newest; known && info.meta.index < known->meta.index)
    return;
  if (s.damaged && s.damaged->path != info.path) remove_damaged(self);
  s.damaged.reset();
  s.verified.reset();
  s.newest = info;
}

void finish(snapshotter_pointer self) {
  auto& s = self->state;
  if (s.current->asked.is_sparse && !deliberately(bug::snapshot_before_values))
    if (auto flushed = s.memory->values->flush(); !flushed) return write_failed(self, flushed.error());
  auto info = s.current->writer->finish();
  if (!info) return write_failed(self, info.error());
  self->send(s.storage, close_read_view{s.current->read_view});
  auto keep_only_newest = s.current->asked.keep_only_newest;
  s.current.reset();
  set_newest(self, *info);
  remove_old(self, *info, keep_only_newest);
  spdlog::info("snapshot: written index={} term={} bytes={}", info->meta.index.value, info->meta.term.value,
               info->bytes);
  self->send(raft_of(self), snapshot_report{true, info->meta, info->bytes, {}, false, info->is_sparse});
}

result<void> append_chunk(snapshotter_state& s, storage::sparse_chunk chunk) {
  if (s.current->asked.is_sparse) {
    s.memory->values->name_in_snapshot(chunk.handles);
    return s.current->writer->append(chunk.encode());
  }
  const auto bytes = std::move(chunk).fill(s.memory->values.get());
  return bytes ? s.current->writer->append(*bytes) : bytes.error();
}

void pull_next(snapshotter_pointer self) {
  auto& s = self->state;
  self->request(s.storage, storage_timeout, read_view_pull{s.current->read_view})
      .then(
          [=](read_view_chunk& chunk) {
            auto& s = self->state;
            if (!s.current) return;
            if (!chunk.ok) return give_up(self, "the read view expired");
            if (auto done = append_chunk(s, std::move(chunk.part)); !done)
              return write_failed(self, done.error());
            chunk.done ? finish(self) : pull_next(self);
          },
          [=](caf::error& e) {
            if (self->state.current) give_up(self, "storage did not respond: " + self->system().render(e));
          });
}

void begin(snapshotter_pointer self, snapshot_trigger asked) {
  auto& s = self->state;
  if (s.current) return; // the report of the snapshot being written answers this trigger too
  s.current.emplace();
  s.current->asked = asked;
  if (asked.keep_only_newest && s.newest) remove_old(self, *s.newest, true);
  if (asked.keep_only_newest && s.damaged) remove_damaged(self);
  self->request(s.storage, storage_timeout, open_read_view_request{})
      .then(
          [=](const read_view_opened& opened) {
            auto& s = self->state;
            if (opened.number == 0) return give_up(self, "too many read views are open");
            s.current->read_view = opened.number;
            if (s.newest && s.newest->meta.index >= opened.meta.index &&
                s.newest->is_sparse == asked.is_sparse) {
              // Nothing was applied since the newest snapshot.
              self->send(s.storage, close_read_view{opened.number});
              s.current.reset();
              self->send(raft_of(self),
                         snapshot_report{true, s.newest->meta, s.newest->bytes, {}, false, asked.is_sparse});
              return;
            }
            if (asked.is_sparse) s.memory->values->begin_snapshot(opened.meta.index);
            auto writer = storage::snapshot_writer::begin(*s.files, s.folder, opened.meta, asked.is_sparse);
            if (!writer) return write_failed(self, writer.error());
            s.current->writer.emplace(std::move(*writer));
            pull_next(self);
          },
          [=](caf::error& e) { give_up(self, "storage did not respond: " + self->system().render(e)); });
}

/// The open file to send from: the one the transfer began with if it is still open, otherwise the newest.
storage::snapshot_source* source_for(snapshotter_pointer self, index_t wanted) {
  auto& s = self->state;
  if (auto open = s.sources.find(wanted); open != s.sources.end()) return &open->second;
  if (!s.newest) return nullptr;
  if (auto open = s.sources.find(s.newest->meta.index); open != s.sources.end()) return &open->second;
  auto source = storage::snapshot_source::open(*s.files, s.newest->path, s.memory->values);
  if (!source) {
    read_failed(self, s.newest->meta.index, source.error());
    return nullptr;
  }
  if (s.sources.size() >= storage::snapshots_kept) s.sources.erase(s.sources.begin());
  return &s.sources.emplace(s.newest->meta.index, std::move(*source)).first->second;
}

void send_piece(snapshotter_pointer self, const raft::snapshot_request& r) {
  self->state.checks_since_piece = 0;
  auto* source = source_for(self, r.index);
  snapshot_piece piece{r, false, {}, 0, {}, false};
  if (source) {
    bool continued = r.index == source->info().meta.index;
    auto offset = continued ? r.offset : 0;
    auto bytes = source->read(offset, r.bytes_max);
    if (!bytes) return read_failed(self, source->info().meta.index, bytes.error());
    piece.ok = true;
    piece.meta = source->info().meta;
    piece.total_size = source->info().bytes;
    piece.done = offset + bytes->size() >= piece.total_size;
    piece.bytes = std::move(*bytes);
  }
  self->send(raft_of(self), std::move(piece));
}

void read_backup(snapshotter_pointer self, const backup_read& r) {
  auto& s = self->state;
  const bool begins = r.request.offset == 0;
  const auto snapshot = begins && s.newest ? s.newest->meta.index : s.backups.snapshot_of(r.request.transfer);
  auto part = s.backups.read(*s.files, s.newest, r.request, r.silent, s.memory->values);
  if (!part) {
    read_failed(self, snapshot, part.error());
    if (!is_damage(part.error())) return;
    part = refusal{refusal_kind::not_possible, 0,
                   "this node's snapshot is damaged, and is being replaced; start again"};
  }
  // An empty part makes the caller ask again.
  if (begins && s.damaged) part = backup_part{r.request.covers, 0, {}};
  self->send(r.caller, answer_batch{{std::visit(
                           [&](auto& b) {
                             return answer{r.id, std::move(b)};
                           },
                           *part)}});
}

result<void> read_on(snapshotter_state& s, std::size_t bytes) {
  if (!s.verified) {
    auto opened = storage::snapshot_verifier::open(*s.files, s.newest->path);
    if (!opened) return opened.error();
    s.verified = std::move(*opened);
  }
  if (auto ok = s.verified->verify_next(bytes); !ok) return ok;
  if (s.verified->is_done()) s.verified.reset();
  return {};
}

void tend(snapshotter_pointer self, bool disk_full) {
  const auto done = self->state.memory->values->tend(disk_full);
  if (done) return;
  const auto& why = done.error();
  if (why.code != errc::disk_full)
    return self->send(self->state.supervisor, fatal_failure{code_of_failure(why), why.detail});
  if (!disk_full) spdlog::error("values: not written: {}", why.detail);
  self->send(raft_of(self),
             snapshot_report{.meta = {}, .why_not = {}, .disk_full = true, .is_about_values = true});
}

void verify_values(snapshotter_state& s, std::size_t bytes) {
  // An open source keeps its values from being erased.
  constexpr unsigned checks_in_a_minute = 12;
  if (++s.checks_since_piece > checks_in_a_minute && s.newest)
    s.sources.erase(s.sources.begin(), s.sources.lower_bound(s.newest->meta.index));
  if (const auto intact = s.memory->values->verify(bytes); !intact)
    spdlog::error("values: DAMAGED; check the disk, and replace this node: {}", intact.error().detail);
}

void verify(snapshotter_pointer self, std::size_t bytes) {
  auto& s = self->state;
  if (s.memory->values) verify_values(s, bytes);
  if (!s.newest) return;
  const auto done = read_on(s, bytes);
  if (done) return;
  if (is_damage(done.error()) || is_disk_in_doubt(done.error()))
    return read_failed(self, s.newest->meta.index, done.error());
  spdlog::warn("snapshot: not verified: {}", done.error().detail);
}

void reject(snapshotter_pointer self, const raft::incoming_chunk& chunk, const error& why) {
  if (why.code == errc::io_error || why.code == errc::inaccessible || why.code == errc::foreign)
    return fail_stop(self, why);
  spdlog::error("snapshot: the leader's snapshot cannot be used: {}", why.detail);
  self->state.sink.reset();
  // The leader restarts the transfer. Report the full disk first, so that the log can free space for it.
  if (why.code == errc::disk_full) self->send(raft_of(self), snapshot_report{false, {}, 0, why.detail, true});
  self->send(raft_of(self), chunk_stored{chunk.meta, chunk.offset, false});
}

void hand_to_storage(snapshotter_pointer self, const storage::snapshot_info& installed,
                     storage::state_machine loaded) {
  auto state = std::make_shared<storage::state_machine>(std::move(loaded));
  snapshot_received received{installed.meta, state->leader_time_ms(), {}};
  self->request(self->state.storage, storage_timeout, state_install{state})
      .then(
          [=](const storage_facts& facts) {
            // Set `newest` only now: a report of this snapshot must not reach Raft before the notice that it
            // was installed.
            set_newest(self, installed);
            remove_old(self, installed);
            spdlog::info("snapshot: installed index={} term={}", received.meta.index.value,
                         received.meta.term.value);
            self->send(raft_of(self),
                       snapshot_received{received.meta, received.leader_time_ms, facts, installed.bytes});
            *state = storage::state_machine{}; // storage has left its former state here
          },
          [=](caf::error& e) {
            fail_stop(self, error{errc::io_error, "storage did not install: " + self->system().render(e)});
          });
}

void install_in_place(snapshotter_pointer self, const storage::snapshot_info& info) {
  spdlog::info("snapshot: two states do not fit in memory, so the current one is dropped first");
  self->state.memory->snapshot_needs_room = true;
  auto former = std::make_shared<storage::state_machine>();
  self->request(self->state.storage, storage_timeout, state_release{info.meta.index, former})
      .then(
          [=](state_released) {
            auto& s = self->state;
            *former = storage::state_machine{};
            wait_for_room(*s.memory, info.bytes);
            auto loaded = storage::load_snapshot(*s.files, info.path, feature_level_newest, s.memory->values);
            if (!loaded) return fail_stop(self, loaded.error()); // there is no state to go on with
            s.memory->snapshot_needs_room = false;
            hand_to_storage(self, info, std::move(*loaded));
          },
          [=](caf::error& e) {
            fail_stop(self, error{errc::io_error, "storage did not respond: " + self->system().render(e)});
          });
}

void install(snapshotter_pointer self, const raft::incoming_chunk& chunk) {
  auto& s = self->state;
  // Once the file is published, every start has to load it. So its values must fit first.
  if (const auto free = s.memory->values ? s.files->space(s.folder) : file_system::unlimited_space;
      !free || *free < s.sink->offset())
    return reject(self, chunk,
                  free ? error{errc::disk_full, "there is no space for its values"} : free.error());
  auto info = s.sink->finish();
  s.sink.reset();
  if (!info) return reject(self, chunk, info.error());
  if (!has_room_for_snapshot(*s.memory, info->bytes)) return install_in_place(self, *info);
  auto loaded = storage::load_snapshot(*s.files, info->path, feature_level_newest, s.memory->values);
  if (!loaded && loaded.error().code == errc::disk_full)
    if (auto gone = s.files->remove(info->path); !gone) return fail_stop(self, gone.error());
  if (!loaded) return reject(self, chunk, loaded.error());
  hand_to_storage(self, *info, std::move(*loaded));
}

void store(snapshotter_pointer self, const raft::incoming_chunk& chunk) {
  auto& s = self->state;
  if (chunk.offset == 0) {
    s.sink.reset();
    auto sink = storage::snapshot_sink::begin(*s.files, s.folder, chunk.meta);
    if (!sink) return reject(self, chunk, sink.error());
    s.sink.emplace(std::move(*sink));
    s.sink_meta = chunk.meta;
  }
  if (!s.sink || s.sink_meta != chunk.meta)
    return reject(self, chunk, error{errc::invalid_argument, "a chunk of a snapshot that was not begun"});
  if (auto done = s.sink->write(chunk.offset, chunk.bytes); !done) return reject(self, chunk, done.error());
  if (chunk.done) return install(self, chunk);
  self->send(raft_of(self), chunk_stored{chunk.meta, chunk.offset + chunk.bytes.size(), true});
}

void record(snapshotter_pointer self, replica_state state) {
  const auto done =
      storage::write_divergence(*self->state.files, storage::folder_above(self->state.folder), state);
  if (done) return;
  if (is_disk_in_doubt(done.error())) return fail_stop(self, done.error());
  spdlog::error("verify: a restart will forget the result: {}", done.error().detail);
}

} // namespace

snapshotter_actor::behavior_type snapshotter_behavior(snapshotter_pointer self, file_system* files,
                                                      std::string folder,
                                                      std::optional<storage::snapshot_info> newest,
                                                      storage_actor storage, supervisor_actor supervisor,
                                                      std::shared_ptr<node_memory> memory) {
  auto& s = self->state;
  s.memory = std::move(memory);
  s.files = files;
  s.folder = std::move(folder);
  s.newest = std::move(newest);
  s.storage = std::move(storage);
  s.supervisor = std::move(supervisor);
  return {
      [=](const snapshot_trigger& t) {
        self->state.raft = self->current_sender();
        begin(self, t);
      },
      [=](const raft::snapshot_request& r) {
        self->state.raft = self->current_sender();
        send_piece(self, r);
      },
      [=](const raft::incoming_chunk& chunk) {
        self->state.raft = self->current_sender();
        store(self, chunk);
      },
      [=](const backup_read& r) {
        self->state.raft = self->current_sender();
        read_backup(self, r);
      },
      [=](const verify_snapshot_part& part) {
        self->state.raft = self->current_sender();
        verify(self, part.bytes);
      },
      [=](const tend_values& now) {
        self->state.raft = self->current_sender();
        tend(self, now.disk_full);
      },
      [=](const close_silent& now) { self->state.backups.close_silent(now.now_ms); },
      [=](const record_divergence& now) { record(self, now.state); },
  };
}

} // namespace troupe
