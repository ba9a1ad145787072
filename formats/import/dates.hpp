#pragma once

// Dates as people and spreadsheets write them: 2024-03-19, 2024/3/19, 19.03.2024, 3/19/2024, 19 Mar 2024,
// March 19, 2024. A time may follow: 9:30, 9:30:15.25 PM, T09:30:00+02:00.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::importer {

struct written_date {
  int year = 0;
  int month = 0; ///< these two as if the day came first
  int day = 0;
  char separator = 0;      ///< between day and month if both are numbers before the year; else 0
  bool short_year = false; ///< had two digits, and is taken for 1969 to 2068, as by strptime
  bool has_time = false;
  int utc_seconds = 0;       ///< since the day began in UTC; a time without a zone is in UTC
  std::string_view fraction; ///< digits of the second; part of the cell

  /// The other reading of 03/04/2024.
  written_date month_first() const;
  bool exists() const;
};

/// Checks the spelling only.
std::optional<written_date> read_date(std::string_view cell);

/// Appends a day, or a time in UTC, as in RFC 3339. Times with equally many `fraction_digits` are in order
/// when they are sorted as text. Precondition: date.exists().
void append_date(std::string& out, const written_date& date, std::size_t fraction_digits);

} // namespace troupe::importer
