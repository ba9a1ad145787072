#include "actors/storage/snapshot_receiving.hpp"

#include "actors/storage/snapshot_room.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void snapshot_receiving::store(const raft::incoming_chunk& chunk) {
  if (chunk.offset == 0) {
    sink_.reset();
    auto sink = storage::snapshot_sink::begin(ctx_.files, ctx_.directory, chunk.meta);
    if (!sink) return reject(chunk, sink.error());
    sink_.emplace(std::move(*sink));
    sink_meta_ = chunk.meta;
  }
  if (!sink_ || sink_meta_ != chunk.meta)
    return reject(chunk, error{errc::invalid_argument, "a chunk of a snapshot that was not begun"});
  if (auto done = sink_->write(chunk.offset, chunk.bytes); !done) return reject(chunk, done.error());
  if (chunk.done) return install(chunk);
  ctx_.out.send(chunk_stored{chunk.meta, chunk.offset + chunk.bytes.size(), true});
}

void snapshot_receiving::install(const raft::incoming_chunk& last) {
  auto& memory = *ctx_.memory;
  // Once the file is published, every start has to load it. So its values must fit first.
  if (const auto free = memory.values ? ctx_.files.space(ctx_.directory) : file_system::unlimited_space;
      !free || *free < sink_->offset())
    return reject(last, free ? error{errc::disk_full, "there is no space for its values"} : free.error());
  auto file = sink_->finish();
  sink_.reset();
  if (!file) return reject(last, file.error());
  if (!has_room_for_snapshot(memory, file->bytes)) {
    spdlog::info("snapshot: two states do not fit in memory, so the current one is dropped first");
    memory.snapshot_needs_room = true;
    installing_ = installation{*file, std::make_shared<storage::state_machine>()};
    return ctx_.out.send(state_release{file->meta.index, installing_->state});
  }
  auto loaded = storage::load_snapshot(ctx_.files, file->path, feature_level_newest, memory.values);
  if (!loaded && loaded.error().code == errc::disk_full)
    if (auto gone = ctx_.files.remove(file->path); !gone) return ctx_.fail_stop(gone.error());
  if (!loaded) return reject(last, loaded.error());
  hand_to_storage(*std::move(file), *std::move(loaded));
}

void snapshot_receiving::state_was_released() {
  auto& memory = *ctx_.memory;
  *installing_->state = storage::state_machine{};
  wait_for_room(memory, installing_->file.bytes);
  auto loaded =
      storage::load_snapshot(ctx_.files, installing_->file.path, feature_level_newest, memory.values);
  if (!loaded) return ctx_.fail_stop(loaded.error()); // there is no state to go on with
  memory.snapshot_needs_room = false;
  hand_to_storage(installing_->file, *std::move(loaded));
}

void snapshot_receiving::hand_to_storage(storage::snapshot_info file, storage::state_machine loaded) {
  const auto leader_time_ms = loaded.leader_time_ms();
  installing_ = installation{std::move(file), std::make_shared<storage::state_machine>(std::move(loaded)),
                             leader_time_ms};
  ctx_.out.send(state_install{installing_->state});
}

void snapshot_receiving::state_was_installed(const storage_facts& facts) {
  const auto done = *std::exchange(installing_, std::nullopt);
  // It becomes the newest only now: a report of this snapshot must not reach Raft before the notice that it
  // was installed.
  kept_.add(done.file);
  spdlog::info("snapshot: installed index={} term={}", done.file.meta.index.value, done.file.meta.term.value);
  ctx_.out.send(snapshot_received{done.file.meta, done.leader_time_ms, facts, done.file.bytes});
  *done.state = storage::state_machine{};
}

void snapshot_receiving::reject(const raft::incoming_chunk& chunk, const error& why) {
  if (why.code == errc::io_error || why.code == errc::inaccessible || why.code == errc::foreign)
    return ctx_.fail_stop(why);
  spdlog::error("snapshot: the leader's snapshot cannot be used: {}", why.detail);
  sink_.reset();
  // The leader restarts the transfer. Report the full disk first, so that the log can free space for it.
  if (why.code == errc::disk_full) ctx_.out.send(snapshot_report{false, {}, 0, why.detail, true});
  ctx_.out.send(chunk_stored{chunk.meta, chunk.offset, false});
}

} // namespace troupe
