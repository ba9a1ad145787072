#include "storage/log/segment_writer.hpp"

#include "base/assert.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

constexpr std::size_t kept_buffer_bytes = 4u << 20; // larger staging buffers are freed after their sync

/// The end of a segment that is only for metadata. 1 MiB of a 64 MiB segment is enough for thousands of
/// elections, and for the pointers of the snapshots that free space.
std::uint64_t metadata_bytes(std::uint64_t segment_bytes) {
  return std::max<std::uint64_t>(segment_bytes / 64, 2048);
}

} // namespace

segment_writer::segment_writer(file_system& fs, std::string folder, space_reserve& reserve)
    : fs_(fs), folder_(std::move(folder)), allocator_(fs, folder_, reserve) {}

void segment_writer::resume(segment_info segment, std::unique_ptr<file> f, byte_position end) {
  TROUPE_ASSERT(parts_.empty(), "a writer is started once");
  synced_ = end;
  part p;
  p.offset = end - segment.base;
  p.segment = std::move(segment);
  p.content = std::move(f);
  parts_.push_back(std::move(p));
}

std::uint64_t segment_writer::room(purpose p) const {
  auto& back = parts_.back();
  if (!back.content) return 0; // the segment is sealed, or there is none: open_next comes first
  auto used = back.offset + back.buffer.size();
  auto kept = frame_head_bytes + (p == purpose::entries ? metadata_bytes(back.segment.bytes) : 0);
  return used + kept >= back.segment.bytes ? 0 : back.segment.bytes - used - kept;
}

std::uint64_t segment_writer::bytes_for(std::uint64_t frame_bytes) const {
  auto usual = allocator_.segment_bytes();
  auto wanted = frame_bytes + frame_head_bytes + metadata_bytes(usual);
  if (wanted <= usual) return usual;
  // metadata_bytes() grows with the file; 1/32 is more than enough for the difference.
  return wanted + wanted / 32;
}

result<void> segment_writer::open_next(index_t first, std::uint64_t bytes) {
  auto prepared = allocator_.remove(bytes);
  if (!prepared) return prepared.error();
  auto base = synced_;
  if (parts_.back().content) {
    begin();
    finish(record_type::segment_end);
    base = staged_position();
  }
  part next;
  next.segment.sequence = parts_.back().segment.sequence + 1;
  next.segment.first = first;
  next.segment.base = base;
  next.segment.bytes = prepared->bytes;
  next.segment.path = folder_ + "/" + segment_name(next.segment.sequence, first);
  next.content = std::move(prepared->content);
  next.temporary_path = std::move(prepared->path);
  parts_.push_back(std::move(next));
  return {};
}

byte_position segment_writer::staged_position() const {
  auto& back = parts_.back();
  return back.segment.base + back.offset + back.buffer.size();
}

std::string& segment_writer::begin() {
  frame_start_ = begin_frame(parts_.back().buffer);
  return parts_.back().buffer;
}

byte_position segment_writer::finish(record_type type) {
  auto& back = parts_.back();
  auto position = back.segment.base + back.offset + frame_start_;
  // A segment gets its name in the log only when all records before it are durable.
  auto synced = std::max(synced_, back.segment.base);
  finish_frame(back.buffer, frame_start_, type, position, synced);
  TROUPE_ASSERT(back.offset + back.buffer.size() <= back.segment.bytes, "records stay inside their segment");
  return position;
}

segment_writer::checkpoint segment_writer::mark() const {
  return {parts_.size(), parts_.back().buffer.size()};
}

void segment_writer::roll_back(const checkpoint& to) {
  TROUPE_ASSERT(to.parts >= 1 && to.parts <= parts_.size(), "the checkpoint is of this staging");
  while (parts_.size() > to.parts) {
    auto& p = parts_.back();
    allocator_.put_back(
        {std::move(p.content), std::move(p.temporary_path), p.segment.bytes, p.segment.bytes});
    parts_.pop_back();
  }
  parts_.back().buffer.resize(to.bytes);
}

std::size_t segment_writer::staged_bytes() const {
  std::size_t sum = 0;
  for (auto& p : parts_)
    sum += p.buffer.size();
  return sum;
}

result<void> segment_writer::sync() {
  for (auto& p : parts_)
    if (auto done = sync_part(p); !done) return done;
  parts_.erase(parts_.begin(), parts_.end() - 1);
  synced_ = staged_position();
  return {};
}

/// Renames a new segment only after its records are durable, so that every segment in the log has a valid
/// head.
result<void> segment_writer::sync_part(part& p) {
  if (p.buffer.empty()) return {};
  if (auto done = p.content->write(p.offset, p.buffer); !done) return done;
  if (auto done = p.content->sync(); !done) return done;
  if (!p.temporary_path.empty()) {
    if (auto done = fs_.rename(p.temporary_path, p.segment.path); !done) return done;
    if (auto done = fs_.sync_folder(folder_); !done) return done;
    p.temporary_path.clear();
  }
  allocator_.note_sync(p.buffer.size());
  p.offset += p.buffer.size();
  p.buffer.clear();
  if (p.buffer.capacity() > kept_buffer_bytes) p.buffer.shrink_to_fit();
  return {};
}

bool segment_writer::needs_next() const {
  if (!allocator_.is_empty()) return !allocator_.is_ready();
  auto& back = parts_.back();
  return back.offset + back.buffer.size() > back.segment.bytes / 2;
}

result<void> segment_writer::prepare_step() {
  if (!needs_next()) return {};
  return allocator_.step();
}

bool segment_writer::has_room() const {
  return allocator_.is_ready() || room(purpose::entries) > parts_.back().segment.bytes / 8;
}

std::uint64_t segment_writer::unnamed_bytes() const {
  auto sum = allocator_.bytes();
  for (auto& p : parts_)
    if (!p.temporary_path.empty()) sum += p.segment.bytes;
  return sum;
}

} // namespace troupe::storage
