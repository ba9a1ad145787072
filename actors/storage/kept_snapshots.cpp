#include "actors/storage/kept_snapshots.hpp"

#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void kept_snapshots::add(const storage::snapshot_info& info, bool keep_only_newest) {
  set_newest(info);
  remove_older_than(info, keep_only_newest);
}

void kept_snapshots::free_space() {
  if (newest_) remove_older_than(*newest_, true);
  if (damaged_) remove_damaged();
}

void kept_snapshots::read_failed(index_t snapshot, const error& why) {
  if (!is_snapshot_damage(why)) return ctx_.fail_stop(why);
  spdlog::error("snapshot: DAMAGED, and will be replaced; check the disk: {}", why.detail);
  open_.sources.erase(snapshot);
  open_.backups.close(snapshot);
  if (!newest_ || newest_->meta.index != snapshot) return;
  damaged_ = std::exchange(newest_, std::nullopt);
  open_.verified.reset();
  ctx_.out.send(snapshot_damaged{});
}

void kept_snapshots::set_newest(const storage::snapshot_info& info) {
  // A snapshot from the leader may have been installed while this one was written.
  if (const auto& known = damaged_ ? damaged_ : newest_; known && info.meta.index < known->meta.index) return;
  if (damaged_ && damaged_->path != info.path) remove_damaged();
  damaged_.reset();
  open_.verified.reset();
  newest_ = info;
}

void kept_snapshots::remove_older_than(const storage::snapshot_info& info, bool keep_only_newest) {
  // Followers that were receiving an older snapshot begin again with the newest, and so do backups.
  if (keep_only_newest) {
    std::erase_if(open_.sources, [&](auto& source) { return source.first != info.meta.index; });
    open_.backups.close_all_but(info.meta.index);
  }
  // An older snapshot would keep deleted values on disk, and shares the others, damaged or not.
  if (const auto& values = ctx_.memory->values) {
    keep_only_newest = true;
    values->forget_snapshots_before(info.meta.index);
  }
  const auto removed = storage::remove_old_snapshots(ctx_.files, ctx_.directory, info,
                                                     keep_only_newest ? 1 : storage::snapshots_kept);
  if (!removed) spdlog::warn("snapshot: old files were not removed: {}", removed.error().detail);
}

void kept_snapshots::remove_damaged() {
  if (auto gone = ctx_.files.remove(damaged_->path); !gone && gone.error().code != errc::not_found)
    spdlog::warn("snapshot: the damaged file was not removed: {}", gone.error().detail);
}

} // namespace troupe
