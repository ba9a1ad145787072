#pragma once

// For warnings whose cause may last: each text is logged once, and then once a minute as long as it recurs.

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

namespace troupe {

class log_pace {
public:
  static constexpr std::int64_t period_ms = 60'000;
  /// Texts that are remembered. With more of them, the one that was logged first is forgotten.
  static constexpr std::size_t texts_max = 64;

  /// Whether to log the text now. `now_ms`: the time of the last tick; 0 before the first.
  bool is_due(const std::string& text, std::int64_t now_ms) {
    auto [known, is_new] = logged_ms_.try_emplace(text, now_ms);
    if (known->second == 0) known->second = now_ms;
    if (!is_new && now_ms - known->second < period_ms) return false;
    known->second = now_ms;
    if (logged_ms_.size() > texts_max)
      logged_ms_.erase(std::min_element(logged_ms_.begin(), logged_ms_.end(),
                                        [](auto& a, auto& b) { return a.second < b.second; }));
    return true;
  }

private:
  std::map<std::string, std::int64_t> logged_ms_;
};

} // namespace troupe
