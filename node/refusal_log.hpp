#pragma once

#include <spdlog/spdlog.h>

#include <chrono>
#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <utility>

namespace troupe {

/// Logs the client certificates that one port refuses. Anybody can cause that, so a period has each text only
/// once, and few of them; the next line counts what was left out. Thread-safe.
class refusal_log {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::chrono::minutes period{1};
  static constexpr std::size_t lines_max = 10; ///< in a period

  /// `table`: of the cluster file, such as "http.tls".
  explicit refusal_log(std::string table) : table_(std::move(table)) {}

  void add(const std::string& why, clock::time_point now) {
    const std::lock_guard guard{lock_};
    if (now >= period_end_) {
      logged_.clear();
      period_end_ = now + period;
    }
    if (logged_.size() == lines_max || !logged_.insert(why).second) {
      ++left_out_;
      return;
    }
    const auto count = std::exchange(left_out_, 0);
    spdlog::warn("{}: {}{}", table_, why,
                 count == 0 ? "" : " (" + std::to_string(count) + " earlier refusals were not logged)");
  }

private:
  const std::string table_;
  std::mutex lock_;
  std::set<std::string> logged_; ///< in this period
  clock::time_point period_end_;
  std::uint64_t left_out_ = 0;
};

} // namespace troupe
