#pragma once

// The times in values, and the durations that filters and boosts relate them to. They are in milliseconds,
// unless a name says otherwise.

#include <cstdint>
#include <optional>
#include <string_view>

namespace troupe::search {

/// Returns the Unix time of a text, or nothing if parse_rfc3339() does not accept it.
std::optional<std::int64_t> time_of(std::string_view text);
/// Returns the Unix time of a number, whose unit it guesses: seconds below 1e10, then milliseconds,
/// microseconds from 1e14 on, and nanoseconds from 1e17 on. The first bound is so low for dates of birth in
/// milliseconds, of which it misreads only those within 116 days of the beginning of 1970.
double microseconds_of(double number);
/// Returns the same time in milliseconds, clamped to ±1e14.
std::int64_t time_of(double number);

/// Parses a duration such as "30d", "1.5h" or "0s". The units are s, m, h, d, w and y (365 days). Returns
/// nothing for other texts, and for more than 10,000 years.
std::optional<std::int64_t> duration_of(std::string_view text);

} // namespace troupe::search
