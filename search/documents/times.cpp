#include "search/documents/times.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace troupe::search {

namespace {

/// Returns 0 for seconds, up to 3 for nanoseconds.
std::size_t rank_of_unit(double number) {
  const auto size = std::abs(number);
  return size < 1e10 ? 0 : size < 1e14 ? 1 : size < 1e17 ? 2 : 3;
}

constexpr std::array<double, 4> microseconds_in_unit{1e6, 1e3, 1, 1e-3};

} // namespace

double microseconds_of(double number) {
  const auto rank = rank_of_unit(number);
  return std::round(rank < 3 ? number * microseconds_in_unit[rank] : number / 1e3);
}

std::pair<std::string_view, double> unit_of(double number) {
  constexpr std::array<std::string_view, 4> names{"seconds", "milliseconds", "microseconds", "nanoseconds"};
  return {names[rank_of_unit(number)], microseconds_in_unit[rank_of_unit(number)]};
}

void time_units::add(double number) {
  constexpr double year_2001 = 978'307'200e6;
  constexpr double year_2100 = 4'102'444'800e6;
  if (!tells_unit(number)) return;
  const auto rank = rank_of_unit(number);
  const auto time = number * microseconds_in_unit[rank];
  units_ |= static_cast<std::uint8_t>(1U << rank);
  has_distant_ = has_distant_ || time < year_2001 || time >= year_2100 ||
                 (rank == 0 && std::fmod(number, 86'400'000) == 0);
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
