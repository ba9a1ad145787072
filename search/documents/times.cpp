#include "search/documents/times.hpp"

#include "base/ascii.hpp"
#include "base/rfc3339.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace troupe::search {

std::optional<std::int64_t> time_of(std::string_view text) {
  const auto microseconds = parse_rfc3339(text);
  return microseconds ? std::optional{*microseconds / 1000} : std::nullopt;
}

double microseconds_of(double number) {
  const auto size = std::abs(number);
  return std::round(size < 1e10   ? number * 1e6
                    : size < 1e14 ? number * 1e3
                    : size < 1e17 ? number
                                  : number / 1e3);
}

std::int64_t time_of(double number) {
  return std::llround(std::clamp(microseconds_of(number) / 1e3, -1e14, 1e14));
}

std::optional<std::int64_t> duration_of(std::string_view text) {
  constexpr std::string_view units = "smhdwy";
  constexpr std::array<double, units.size()> seconds{1, 60, 3'600, 86'400, 7 * 86'400, 365 * 86'400};
  if (text.empty() || !ascii::is_digit(text.front())) return std::nullopt;
  const auto unit = units.find(text.back());
  double count = 0;
  const auto read = std::from_chars(&text.front(), &text.back(), count, std::chars_format::fixed);
  if (unit == std::string_view::npos || read.ec != std::errc{} || read.ptr != &text.back() ||
      count * seconds[unit] > 10'000 * seconds.back())
    return std::nullopt;
  return std::llround(count * seconds[unit] * 1000);
}

} // namespace troupe::search
