#pragma once

// The clocks of a node. Those that measure durations do not jump when the date is set.

#include <chrono>
#include <cstdint>

#include <time.h>

namespace troupe {

/// Milliseconds of the clock behind tick::steady_ms, for code that cannot wait for the next tick. Monotone,
/// and meaningless outside this process.
inline std::int64_t steady_now_ms() {
  using std::chrono::duration_cast;
  using std::chrono::milliseconds;
  return duration_cast<milliseconds>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

/// Microseconds since the machine was started, including the time it was suspended. Leases are measured with
/// it: they have to end in time although the process or the machine was halted.
inline std::int64_t boot_now_us() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return static_cast<std::int64_t>(now.tv_sec) * 1'000'000 + now.tv_nsec / 1000;
}

/// The date, for what people and archives are told. No duration is measured with it.
inline std::int64_t unix_now_ms() {
  using std::chrono::duration_cast;
  using std::chrono::milliseconds;
  return duration_cast<milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

/// Milliseconds that the calling thread has worked.
inline std::int64_t thread_worked_ms() {
  timespec worked{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &worked);
  return static_cast<std::int64_t>(worked.tv_sec) * 1'000 + worked.tv_nsec / 1'000'000;
}

} // namespace troupe
