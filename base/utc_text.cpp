#include "base/utc_text.hpp"

#include <ctime>

namespace troupe {

std::string utc_text(std::int64_t unix_time) {
  const std::time_t time = unix_time;
  std::tm parts{};
  char text[64];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", ::gmtime_r(&time, &parts))};
}

std::string utc_text_ms(std::int64_t unix_ms) {
  auto text = utc_text(unix_ms / 1'000);
  return text.insert(text.size() - 1, "." + std::to_string(1'000 + unix_ms % 1'000).substr(1));
}

} // namespace troupe
