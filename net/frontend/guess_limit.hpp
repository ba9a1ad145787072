#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <string>

namespace troupe::net {

/// Allows `burst` guesses at once for each name or address, and then one in each `period` (the generic cell
/// rate algorithm). It remembers only those that have guessed within burst * period. Told the time.
class guess_limit {
public:
  using clock = std::chrono::steady_clock;

  guess_limit(int burst, clock::duration period) : burst_(burst), period_(period) {}

  /// Until the next guess is allowed; not positive: it is now.
  clock::duration wait(const std::string& who, clock::time_point now) const {
    const auto found = forgiven_at_.find(who);
    return found == forgiven_at_.end() ? clock::duration{} : found->second - (burst_ - 1) * period_ - now;
  }
  /// Call before the guess is checked, so that many at once do not exceed the limit.
  void charge(const std::string& who, clock::time_point now) {
    auto& at = forgiven_at_[who];
    at = std::max(at, now) + period_;
  }
  /// The guess was right, or was never checked.
  void refund(const std::string& who) {
    if (const auto found = forgiven_at_.find(who); found != forgiven_at_.end()) found->second -= period_;
  }
  void time_passed(clock::time_point now) {
    std::erase_if(forgiven_at_, [now](auto& one) { return one.second <= now; });
  }

private:
  int burst_;
  clock::duration period_;
  std::map<std::string, clock::time_point> forgiven_at_;
};

} // namespace troupe::net
