#include "storage/log/wal.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"
#include "storage/log/log_reader.hpp"
#include "storage/log/wal_recovery.hpp"

#include <algorithm>
#include <cstring>

namespace troupe::storage {

namespace {

/// Entries share a record up to about this size: large enough that the frame costs little, small enough that
/// reading a single entry is cheap.
constexpr std::size_t batch_bytes = 64u << 10;
constexpr std::uint64_t reserve_bytes_min = 128u << 10;
constexpr std::size_t count_bytes = sizeof(std::uint32_t);

/// Bytes of an entry in a record of type `entries`.
std::size_t encoded_bytes(const entry& e) {
  constexpr std::size_t fixed =
      8 + 8 + 1 + 8 + 8 + 8 + 4; // term, index, kind, time, proposal id, payload size
  return fixed + e.payload.size();
}

bool leaves_files_unknown(errc code) {
  return code != errc::disk_full && code != errc::invalid_argument && code != errc::too_large;
}

/// The error of a log that has to stop. A path that became inaccessible says nothing against the disk.
error final_error(const error& e) {
  return {e.code == errc::inaccessible ? e.code : errc::io_error, e.detail};
}

} // namespace

wal::wal(file_system& fs, wal_options options)
    : fs_(fs), options_(std::move(options)), map_(std::make_shared<wal_map>()),
      reserve_(fs, {options_.folder, options_.segment_bytes, options_.reserve_path, options_.reserve_bytes},
               map_),
      writer_(fs, options_.folder, reserve_), watermark_file_(fs, options_.watermark_path) {
  watermark_.storage = options_.storage;
}

wal::~wal() = default;

result<std::unique_ptr<wal>> wal::open(file_system& fs, wal_options options, recovered_log& out) {
  if (options.segment_bytes < segment_bytes_min)
    return error{errc::invalid_argument, "segment_bytes is below 16 KiB"};
  if (options.reserve_bytes != 0 && options.reserve_bytes < reserve_bytes_min)
    return error{errc::invalid_argument, "reserve_bytes is below 128 KiB"};
  out = recovered_log{};
  auto files = recover(fs, options, out);
  if (!files) return files.error();
  std::unique_ptr<wal> log{new wal{fs, std::move(options)}};
  if (auto started = log->start(std::move(*files)); !started) return started.error();
  log->committed(out.commit,
                 out.commit == out.snapshot.index ? out.snapshot.term : log->state_.term_at(out.commit));
  // This creates the file while there is space, and replaces a watermark that does not fit the log.
  if (auto marked = log->sync_watermark(); !marked) {
    if (marked.error().code != errc::disk_full) return marked.error();
    out.notes += marked.error().detail + "\n";
  }
  if (out.tail.empty() && out.first <= out.last) {
    // A truncation has removed all entries that recovery had kept.
    log_reader reader{fs, log->map(), log->options_.record_bytes_max};
    auto newest = reader.read(out.last, out.last, 0);
    if (!newest) return newest.error();
    out.tail = std::move(*newest);
  }
  return log;
}

result<void> wal::start(recovered_files files) {
  state_ = std::move(files.state);
  unpublished_ = std::move(files.changes);
  auto writable = files.content != nullptr;
  writer_.resume(std::move(files.last), std::move(files.content), files.end);
  if (!writable)
    if (auto begun = begin_segment(); !begun) return begun;
  return sync();
}

/// Called if the newest segment is sealed or there is none. On a full disk an earlier run may have ended
/// between two segments; the reserve is then needed for the next one.
result<void> wal::begin_segment() {
  auto opened = next_segment(0, segment_writer::purpose::metadata);
  if (opened || opened.error().code != errc::disk_full) return opened;
  auto released = reserve_.release_at_start();
  if (!released) return released.error();
  return *released ? next_segment(0, segment_writer::purpose::metadata) : opened;
}

template <class Step>
result<void> wal::guarded(Step step) {
  if (poisoned_) return error{errc::io_error, options_.folder + ": the log has failed before"};
  result<void> done = step();
  if (!done && leaves_files_unknown(done.error().code)) {
    poisoned_ = true;
    return final_error(done.error());
  }
  return done;
}

result<void> wal::append(std::span<const entry> entries) {
  return guarded([&]() -> result<void> {
    std::size_t total = 0;
    for (auto& e : entries) {
      auto bytes = encoded_bytes(e);
      if (count_bytes + bytes > options_.record_bytes_max)
        return error{errc::too_large, "entry " + std::to_string(e.index.value) + " is larger than a record"};
      total += bytes;
    }
    auto alone = entries.size() == 1 && staged_bytes() == 0;
    if (!alone && total + staged_bytes() > staged_bytes_max)
      return error{errc::too_large, "more than 64 MiB would wait for one sync"};

    auto last = state_.last();
    auto before = writer_.mark();
    auto unpublished = unpublished_.size();
    auto staged = stage_entries(entries);
    if (!staged) {
      writer_.roll_back(before);
      unpublished_.resize(unpublished);
      marks_.end_run();
      auto undone = state_.truncate_suffix(last + 1);
      TROUPE_ASSERT(undone, "entries that were just added can be removed");
    }
    return staged;
  });
}

/// Stages entries, in as few records as batch_bytes and the segments allow. On an error some of them are
/// staged.
result<void> wal::stage_entries(std::span<const entry> entries) {
  for (std::size_t next = 0; next < entries.size();) {
    auto first = entries[next].index;
    auto bytes = count_bytes + encoded_bytes(entries[next]);
    if (writer_.room(segment_writer::purpose::entries) < frame_head_bytes + bytes)
      if (auto opened = next_segment(bytes, segment_writer::purpose::entries); !opened) return opened;

    auto& buffer = writer_.begin();
    auto count_at = buffer.size();
    std::uint32_t count = 0;
    buffer.append(count_bytes, '\0');
    output_archive archive{buffer};
    do {
      if (auto added = state_.append(entries[next]); !added) return added;
      archive << entries[next];
      ++count;
      ++next;
    } while (next < entries.size() && buffer.size() - count_at < batch_bytes &&
             buffer.size() - count_at + encoded_bytes(entries[next]) <= options_.record_bytes_max &&
             writer_.room(segment_writer::purpose::entries) >= encoded_bytes(entries[next]));
    std::memcpy(buffer.data() + count_at, &count, sizeof count);
    marks_.note(first, writer_.finish(record_type::entries), unpublished_);
  }
  return {};
}

result<void> wal::save(const hard_state& state) {
  return guarded([&]() -> result<void> {
    auto body = encode(state);
    if (auto room = make_room(body.size()); !room) return room;
    if (auto saved = state_.save(state); !saved) return saved;
    stage(record_type::hard_state, body);
    return {};
  });
}

result<void> wal::truncate_suffix(index_t from) {
  return guarded([&]() -> result<void> {
    if (from > state_.last()) return {};
    auto body = encode(from);
    if (auto room = make_room(body.size()); !room) return room;
    if (auto removed = state_.truncate_suffix(from); !removed) return removed;
    stage(record_type::truncate, body);
    unpublished_.push_back({map_change::kind::truncate, from, 0, {}});
    marks_.end_run();
    return {};
  });
}

result<void> wal::save_snapshot(const snapshot_meta& meta, index_t first_kept) {
  return stage_snapshot({meta, first_kept, false});
}

result<void> wal::reset_to(const snapshot_meta& meta) {
  return stage_snapshot({meta, meta.index + 1, true});
}

result<void> wal::stage_snapshot(const snapshot_pointer& pointer) {
  return guarded([&]() -> result<void> {
    auto body = encode(pointer);
    if (body.size() > options_.record_bytes_max)
      return error{errc::too_large, "the membership of the snapshot is larger than a record"};
    if (auto room = make_room(body.size()); !room) return room;
    if (auto changed = state_.set_snapshot(pointer); !changed) return changed;
    stage(record_type::snapshot, body);
    if (pointer.reset) {
      unpublished_.push_back({map_change::kind::truncate, index_t{}, 0, {}});
      marks_.end_run();
    }
    return {};
  });
}

/// Opens the next segment if a metadata record with this body does not fit into the current one.
result<void> wal::make_room(std::size_t body_bytes) {
  if (writer_.room(segment_writer::purpose::metadata) >= frame_head_bytes + body_bytes) return {};
  return next_segment(body_bytes, segment_writer::purpose::metadata);
}

/// Continues in a new segment that has room for a record with this body.
result<void> wal::next_segment(std::size_t body_bytes, segment_writer::purpose why) {
  auto head = state_.head();
  auto bytes = writer_.bytes_for(2 * frame_head_bytes + encode(head).size() + body_bytes);
  if (why == segment_writer::purpose::entries)
    if (auto allowed = writer_.check_entry_budget(bytes); !allowed) return allowed;
  if (auto opened = writer_.open_next(state_.last() + 1, bytes); !opened) return opened;
  auto& segment = writer_.segment();
  head.sequence = segment.sequence;
  head.segment_bytes = segment.bytes;
  head.previous_end = segment.base;
  stage(record_type::segment_head, encode(head));
  unpublished_.push_back({map_change::kind::segment, {}, 0, segment});
  marks_.end_run();
  return {};
}

void wal::stage(record_type type, std::string_view body) {
  writer_.begin().append(body);
  writer_.finish(type);
}

result<void> wal::sync() {
  return guarded([&]() -> result<void> {
    if (writer_.staged_bytes() == 0 && unpublished_.empty()) return {};
    auto synced = writer_.sync();
    // disk_full is harmless only while a segment is allocated. Here a record may be written in part.
    if (!synced && !deliberately(bug::ignore_failed_sync))
      return error{errc::io_error, synced.error().detail};
    map_->apply(unpublished_, first(), last(), writer_.synced_position());
    unpublished_.clear();
    watermark_.synced = writer_.synced_position();
    watermark_.progress = log_progress::of(state_);
    if (first() > last()) marks_.end_run(); // the map of an empty log has no run to continue
    return remove_old_segments();
  });
}

/// Removes the segments that contain no kept entry. The heads of the others repeat their remaining state.
result<void> wal::remove_old_segments() {
  auto removed_segments = map_->remove_old_segments();
  for (auto& segment : removed_segments)
    if (auto removed = fs_.remove(segment.path); !removed && removed.error().code != errc::not_found)
      return final_error(removed.error());
  if (removed_segments.empty()) return {};
  if (auto synced = fs_.sync_folder(options_.folder); !synced)
    return error{errc::io_error, synced.error().detail};
  return {};
}

void wal::committed(index_t index, term_t term) {
  if (index <= watermark_.commit) return;
  watermark_.commit = index;
  watermark_.commit_term = term;
}

result<void> wal::write_watermark() {
  if (watermark_ == written_) return {};
  return guarded([&] {
    auto done = watermark_file_.write(watermark_);
    if (done) written_ = watermark_;
    return done;
  });
}

result<void> wal::sync_watermark() {
  return guarded([&] {
    auto done = watermark_file_.write_durably(watermark_);
    if (done) written_ = watermark_;
    return done;
  });
}

result<void> wal::seal(std::uint64_t sequence) {
  return guarded([&]() -> result<void> {
    if (writer_.segment().sequence != sequence) return {};
    return next_segment(0, segment_writer::purpose::entries);
  });
}

bool wal::needs_next() const {
  return !poisoned_ && writer_.needs_next();
}

result<void> wal::prepare_next() {
  return guarded([&] { return writer_.prepare_step(); });
}

} // namespace troupe::storage
