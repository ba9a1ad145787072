#pragma once

// Notices a node that is frozen. Its main threads get ticks, so one that uses no CPU time at all is blocked,
// while a long entry or replay counts as progress. Any thread may call it.

#include <chrono>
#include <ctime>
#include <map>
#include <mutex>
#include <string>

namespace troupe {

class liveness {
public:
  static constexpr std::chrono::seconds period{5};
  static constexpr std::chrono::minutes patience{2};

  /// In place of an earlier thread of this name.
  void watch_this_thread(const std::string& name);
  /// Entries wait for a disk that stores none, although it has space.
  void disk_hangs(bool now);
  /// Call once in each period. The calls are counted, so a pause of the whole process is no fault.
  void look();
  /// Empty while the node makes progress.
  std::string problem() const;

private:
  struct watched {
    clockid_t clock = 0;
    std::chrono::nanoseconds used{};
    std::chrono::seconds blocked{};
  };

  mutable std::mutex mutex_;
  std::map<std::string, watched> threads_;
  bool disk_hangs_ = false;
  std::chrono::seconds disk_blocked_{};
};

} // namespace troupe
