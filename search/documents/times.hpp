#pragma once

// The times in values, and the durations that filters and boosts relate them to. All in milliseconds.

#include <cstdint>
#include <optional>
#include <string_view>

namespace troupe::search {

/// The Unix time of a text that parse_rfc3339() takes.
std::optional<std::int64_t> time_of(std::string_view text);
/// The Unix time of a number: seconds below 1e11, then milliseconds, microseconds from 1e14 on, and
/// nanoseconds from 1e17 on. That is right for the years 1974 to 5137. The result is within ±1e14.
std::int64_t time_of(double number);

/// "30d", "1.5h", "0s". The units are s, m, h, d, w and y (365 days). At most 10,000 years.
std::optional<std::int64_t> duration_of(std::string_view text);

} // namespace troupe::search
