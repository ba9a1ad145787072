#pragma once

#include <cstdint>
#include <optional>

namespace troupe {

/// When the log warns of an expiry: from 21 days before it, once a day. Times are Unix times in seconds.
class expiry_warning {
public:
  static constexpr std::int64_t day = 86'400;
  static constexpr std::int64_t lead_time = 21 * day; ///< deploy/alerts.yml has the same

  /// Whether to warn now. An expiry other than the last one is new, and does not wait for the next day.
  bool is_due(std::int64_t expires, std::int64_t now) {
    if (expires - now > lead_time || (warned_of_ == expires && now < next_)) return false;
    warned_of_ = expires;
    next_ = now + day;
    return true;
  }

private:
  std::optional<std::int64_t> warned_of_;
  std::int64_t next_ = 0;
};

} // namespace troupe
