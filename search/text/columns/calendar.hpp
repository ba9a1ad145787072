#pragma once

// The hours, days, weeks, months, quarters and years of a time zone. Times are Unix times in microseconds.

#include "command/facet_options.hpp"

#include <chrono>

namespace troupe::search {

/// The rules are those of the system's tzdata, or without it those that the C++ library brings.
class calendar {
public:
  using time = std::chrono::sys_time<std::chrono::microseconds>;
  /// `from` belongs to it, and `to` does not.
  struct period {
    time from;
    time to;
  };

  /// Makes that of UTC.
  calendar() = default;
  /// Takes a name of the tz database such as "Europe/Berlin", or an offset such as "+02:00". Returns nothing
  /// for other texts, and for abbreviations such as "IST", which name several zones.
  static std::optional<calendar> of_zone(std::string_view name);

  /// Returns the period that contains a time. Periods neither overlap nor leave gaps. A week begins on
  /// Monday, and an hour that the clocks repeat is two periods.
  period around(time t, time_unit unit) const;
  /// Returns a time of whole seconds in RFC 3339, with the offset that the zone has then.
  std::string text_of(time t) const;
  /// Returns how far the zone is ahead of UTC at that time.
  std::chrono::seconds offset_at(time t) const { return rules_at(t).offset; }

private:
  /// Returns the stretch around a time in which the clocks do not change.
  std::chrono::sys_info rules_at(time t) const;
  /// Returns the first moment of a day.
  time start_of(std::chrono::local_days day) const;
  period hour_around(time t) const;

  const std::chrono::time_zone* zone_ = nullptr; ///< null: the offset is fixed
  std::chrono::seconds fixed_offset_{};
};

} // namespace troupe::search
