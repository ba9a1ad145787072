#pragma once

// Numbers as Unix times, and the durations that filters and boosts relate times to. They are in milliseconds,
// unless a name says otherwise.

#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

namespace troupe::search {

/// Returns the Unix time of a number, whose unit it guesses: seconds below 1e10, then milliseconds,
/// microseconds from 1e14 on, and nanoseconds from 1e17 on. The first bound is so low for dates of birth in
/// milliseconds, of which it misreads only those within 116 days of the beginning of 1970.
double microseconds_of(double number);
/// Returns the same time in milliseconds, clamped to ±1e14.
std::int64_t time_of(double number);

/// Returns the name of the unit that microseconds_of() takes a number for, and how many microseconds that
/// has.
std::pair<std::string_view, double> unit_of(double number);

/// What the numbers of a field tell about their unit, if they are Unix times.
class time_units {
public:
  /// In any unit, a smaller number is within an hour of the beginning of 1970. Mostly it is 0 or -1, for
  /// "never". So is the largest integer of 64 bits.
  static bool tells_unit(double number) { return number <= -3'600 || (number >= 3'600 && number != 0x1p63); }

  void add(double number);
  /// Returns whether the numbers have the sizes of several units, and some of them are no times from 2001 to
  /// 2099. They may then be of one unit, as the birthdays of 1969 and of 1990 in milliseconds are. Seconds
  /// that are whole days in milliseconds count as no such times.
  bool are_in_doubt() const { return has_distant_ && !std::has_single_bit(units_); }

private:
  std::uint8_t units_ = 0; ///< a bit for each
  bool has_distant_ = false;
};

/// Parses a duration such as "30d", "1.5h" or "0s". The units are s, m, h, d, w and y (365 days). Returns
/// nothing for other texts, and for more than 10,000 years.
std::optional<std::int64_t> duration_of(std::string_view text);

} // namespace troupe::search
