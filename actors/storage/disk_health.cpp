#include "actors/storage/disk_health.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

constexpr unsigned pause_after_release_ticks = 5;

} // namespace

disk_health::disk_health(storage::wal& log, send_report send) : log_(log), send_(std::move(send)) {}

result<void> disk_health::start() {
  if (auto done = acquire_reserve(); !done) return done;
  report();
  return {};
}

result<void> disk_health::tick() {
  if (pause_ticks_ > 0) {
    --pause_ticks_;
    return {};
  }
  return full_ ? acquire_reserve() : result<void>{};
}

result<void> disk_health::acquire_reserve() {
  auto acquired = log_.reserve().acquire();
  if (!acquired) return acquired.error();
  if (!*acquired) set_full(true, "free space is below the reserve plus one log segment");
  return {};
}

/// Returns whether there was a reserve to release.
result<bool> disk_health::release_reserve(std::string_view why) {
  auto released = log_.reserve().release();
  // Whatever the reason, the reserve is in an unknown state: this is no full disk for which callers can wait.
  if (!released) return error{errc::io_error, released.error().detail};
  if (*released) pause_ticks_ = pause_after_release_ticks;
  set_full(true, why);
  return released;
}

result<void> disk_health::make_space_for_snapshot() {
  if (!log_.reserve().is_held() || log_.reserve().bytes() == 0) return {};
  auto released = release_reserve("a snapshot does not fit");
  return released ? result<void>{} : released.error();
}

void disk_health::on_compaction() {
  pause_ticks_ = 0;
  report();
}

void disk_health::check_recovery() {
  if (!batches_wait_ && !log_.needs_next() && log_.reserve().is_held()) set_full(false, "");
}

void disk_health::set_full(bool full, std::string_view why) {
  if (full_ == full) return;
  full_ = full;
  const auto& disk = log_.reserve();
  const auto needed_mib = [&](std::uint64_t segments) {
    return (disk.bytes() + segments * disk.regular_segment_bytes() + (1U << 20) - 1) >> 20;
  };
  if (full && why.find(open_files_advice) != std::string_view::npos)
    spdlog::error("log: refusing writes until the next segment can be opened: {}", why);
  else if (full)
    spdlog::error("log: no space for the next segment, refusing writes until there is: {}. It needs {} MiB "
                  "free, and has {}; "
                  "even an empty node needs a volume of more than {} MiB ([storage] reserve_bytes and twice "
                  "segment_bytes, and more with values on disk)",
                  why, needed_mib(1), disk.free_space() >> 20, needed_mib(2));
  else
    spdlog::info("log: there is space again");
  report();
}

bool disk_health::has_room() const {
  return full_ && !batches_wait_ && !log_.reserve().is_held() && log_.has_room();
}

void disk_health::report() {
  auto& disk = log_.reserve();
  reported_ = {full_,           has_room(), log_.bytes_on_disk(), log_.first(), disk.free_space(),
               disk.capacity(), syncs_};
  send_(reported_);
}

void disk_health::report_room() {
  if (has_room() != reported_.room) report();
}

void disk_health::report_sizes() {
  if (log_.bytes_on_disk() != reported_.bytes || log_.reserve().free_space() != reported_.space ||
      syncs_ != reported_.syncs)
    report();
}

} // namespace troupe
