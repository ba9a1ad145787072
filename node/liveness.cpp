#include "node/liveness.hpp"

#include <pthread.h>

#include <utility>

namespace troupe {

void liveness::watch_this_thread(const std::string& name) {
  const std::lock_guard lock{mutex_};
  ::pthread_getcpuclockid(::pthread_self(), &threads_[name].clock);
}

void liveness::disk_hangs(bool now) {
  const std::lock_guard lock{mutex_};
  disk_hangs_ = now;
  if (!now) disk_blocked_ = {};
}

void liveness::look() {
  const std::lock_guard lock{mutex_};
  if (disk_hangs_) disk_blocked_ += period;
  for (auto& [name, thread] : threads_) {
    timespec now{}; // stays 0 for a thread that has ended
    ::clock_gettime(thread.clock, &now);
    const auto used = std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
    thread.blocked =
        std::exchange(thread.used, used) == used ? thread.blocked + period : std::chrono::seconds{};
  }
}

std::string liveness::problem() const {
  const std::lock_guard lock{mutex_};
  const auto text = [](const std::string& name, std::chrono::seconds blocked) {
    return name + " has made no progress for " + std::to_string(blocked.count()) + " s";
  };
  for (const auto& [name, thread] : threads_)
    if (thread.blocked >= patience) return text(name, thread.blocked);
  return disk_blocked_ >= patience ? text("the disk", disk_blocked_) : "";
}

} // namespace troupe
