#include "storage/log/segment_allocator.hpp"

#include "storage/log/segment.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace troupe::storage {

namespace {

constexpr std::size_t step_bytes = 1u << 20;
/// Linux caches a file in units as large as the write that filled them, and later walks all blocks of a unit
/// for each small write and each sync.
constexpr std::size_t zeros_per_write = 32u << 10;

} // namespace

segment_allocator::segment_allocator(file_system& fs, std::string folder, space_reserve& reserve)
    : fs_(fs), folder_(std::move(folder)), reserve_(reserve) {}

void segment_allocator::note_sync(std::uint64_t bytes) {
  ++syncs_;
  synced_bytes_ += bytes;
}

result<void> segment_allocator::step() {
  if (!files_.empty()) return write_zeros();
  if (auto allowed = reserve_.check_entry_budget(segment_bytes()); !allowed) return allowed;
  return allocate(segment_bytes());
}

result<void> segment_allocator::check_entry_budget(std::uint64_t bytes) const {
  if (!files_.empty() && files_.front().bytes >= bytes) return {};
  return reserve_.check_entry_budget(bytes);
}

result<preallocated_segment> segment_allocator::remove(std::uint64_t bytes) {
  if (files_.empty() || files_.front().bytes < bytes)
    if (auto allocated = allocate(bytes); !allocated) return allocated.error();
  while (!files_.front().is_complete())
    if (auto written = write_zeros(); !written) return written.error();
  auto removed = std::move(files_.front());
  files_.pop_front();
  return removed;
}

result<void> segment_allocator::allocate(std::uint64_t bytes) {
  preallocated_segment s;
  s.path = folder_ + "/" + std::to_string(++created_) + std::string{unfinished_segment_suffix};
  s.bytes = bytes;
  auto content = fs_.open(s.path, open_mode::replace);
  if (!content) return content.error();
  s.content = std::move(*content);
  files_.push_front(std::move(s));
  // Allocate the whole file first, so that a full disk is detected before any zeros are written.
  auto allocated = files_.front().content->allocate(bytes);
  const bool without_zeros = syncs_ > 0 && synced_bytes_ / syncs_ >= large_sync_bytes;
  if (allocated && without_zeros) allocated = files_.front().content->sync();
  if (!allocated) return discard_front(allocated.error());
  if (without_zeros) files_.front().zeroed = bytes;
  syncs_ = synced_bytes_ = 0;
  reserve_.note_allocated(bytes);
  return {};
}

result<void> segment_allocator::write_zeros() {
  static const std::string zeros(zeros_per_write, '\0');
  auto& s = files_.front();
  const auto end = std::min<std::uint64_t>(s.zeroed + step_bytes, s.bytes);
  result<void> done;
  for (auto at = s.zeroed; done && at < end; at += zeros.size())
    done = s.content->write(at, std::string_view{zeros}.substr(0, end - at));
  if (done) done = s.content->sync();
  if (!done) return discard_front(done.error());
  s.zeroed = end;
  return {};
}

/// Removes a file that could not be prepared and returns the reason.
result<void> segment_allocator::discard_front(error reason) {
  auto path = std::move(files_.front().path);
  files_.pop_front();
  if (auto removed = fs_.remove(path); !removed) return removed;
  return reason;
}

std::uint64_t segment_allocator::bytes() const {
  std::uint64_t sum = 0;
  for (auto& s : files_)
    sum += s.bytes;
  return sum;
}

} // namespace troupe::storage
