#pragma once

#include <cstdint>
#include <string>

namespace troupe {

/// A Unix time in seconds as "2026-02-28T13:00:00Z".
std::string utc_text(std::int64_t unix_time);
/// A Unix time in milliseconds, from 1970 on, as "2026-02-28T13:00:00.250Z".
std::string utc_text_ms(std::int64_t unix_ms);

} // namespace troupe
