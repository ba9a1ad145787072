#pragma once

// Runs the parts of one step of the indexer on several cores.

#include <atomic>
#include <functional>
#include <future>
#include <vector>

namespace troupe {

/// Calls part(0) to part(count - 1) on up to `threads` threads, this one included, and returns when all are
/// done. Each thread needs four parts, so fewer than eight run on this one alone. Passes an exception on. A
/// step takes milliseconds, so its threads need no pool. They inherit the caller's priority.
inline void share_work(std::size_t threads, std::size_t count, const std::function<void(std::size_t)>& part) {
  constexpr std::size_t parts_for_a_thread = 4;
  std::atomic<std::size_t> next = 0;
  const auto work = [&] {
    for (auto mine = next++; mine < count; mine = next++)
      part(mine);
  };
  std::vector<std::future<void>> helpers;
  while (helpers.size() + 1 < std::min(threads, count / parts_for_a_thread))
    helpers.push_back(std::async(work)); // deferred if the system has no further thread
  work();
  for (auto& one : helpers)
    one.get();
}

} // namespace troupe
