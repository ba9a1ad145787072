#include "actors/storage/snapshot_writing.hpp"

#include "base/deliberate_bug.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void snapshot_writing::begin(const snapshot_trigger& asked) {
  if (current_) return;
  current_.emplace(unfinished{asked});
  if (asked.keep_only_newest) kept_.free_space();
  ctx_.out.send(open_read_view_request{});
}

void snapshot_writing::view_opened(const read_view_opened& opened) {
  if (opened.number == 0) return give_up("too many read views are open");
  current_->read_view = opened.number;
  const bool is_sparse = current_->asked.is_sparse;
  if (const auto& newest = kept_.newest();
      newest && newest->meta.index >= opened.meta.index && newest->is_sparse == is_sparse) {
    // Nothing was applied since the newest snapshot.
    close_view();
    return ctx_.out.send(snapshot_report{true, newest->meta, newest->bytes, {}, false, is_sparse});
  }
  if (is_sparse) ctx_.memory->values->begin_snapshot(opened.meta.index);
  auto writer = storage::snapshot_writer::begin(ctx_.files, ctx_.directory, opened.meta, is_sparse);
  if (!writer) return write_failed(writer.error());
  current_->writer.emplace(std::move(*writer));
  ctx_.out.send(read_view_pull{current_->read_view});
}

void snapshot_writing::chunk_arrived(read_view_chunk& chunk) {
  if (!current_) return;
  if (!chunk.ok) return give_up("the read view expired");
  if (auto done = append(std::move(chunk.part)); !done) return write_failed(done.error());
  chunk.done ? finish() : ctx_.out.send(read_view_pull{current_->read_view});
}

void snapshot_writing::storage_failed(const std::string& why) {
  if (current_) give_up("storage did not respond: " + why);
}

result<void> snapshot_writing::append(storage::sparse_chunk chunk) {
  const auto& values = ctx_.memory->values;
  if (current_->asked.is_sparse) {
    values->name_in_snapshot(chunk.handles);
    return current_->writer->append(chunk.encode());
  }
  const auto bytes = std::move(chunk).fill(values.get());
  return bytes ? current_->writer->append(*bytes) : bytes.error();
}

void snapshot_writing::finish() {
  const auto asked = current_->asked;
  if (asked.is_sparse && !deliberately(bug::snapshot_before_values))
    if (auto flushed = ctx_.memory->values->flush(); !flushed) return write_failed(flushed.error());
  const auto info = current_->writer->finish();
  if (!info) return write_failed(info.error());
  close_view();
  kept_.add(*info, asked.keep_only_newest);
  spdlog::info("snapshot: written index={} term={} bytes={}", info->meta.index.value, info->meta.term.value,
               info->bytes);
  ctx_.out.send(snapshot_report{true, info->meta, info->bytes, {}, false, info->is_sparse});
}

void snapshot_writing::close_view() {
  if (current_->read_view != 0) ctx_.out.send(close_read_view{current_->read_view});
  current_.reset();
}

void snapshot_writing::give_up(std::string why, bool disk_full) {
  spdlog::error("snapshot: not written: {}", why);
  close_view();
  ctx_.out.send(snapshot_report{false, {}, 0, std::move(why), disk_full});
}

void snapshot_writing::write_failed(const error& why) {
  const bool disk_full = why.code == errc::disk_full;
  if (!disk_full) ctx_.fail_stop(why);
  give_up(why.detail, disk_full);
}

} // namespace troupe
