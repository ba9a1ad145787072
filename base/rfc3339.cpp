#include "base/rfc3339.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace troupe {

namespace {

/// Reads a text from its beginning.
class reader {
public:
  explicit reader(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  bool take(std::string_view any_of) {
    // Unlike find(), this is no call of memchr.
    if (rest_.empty() || std::ranges::none_of(any_of, [&](char c) { return c == rest_.front(); }))
      return false;
    last_ = rest_.front();
    rest_.remove_prefix(1);
    return true;
  }
  bool take_all(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  /// Skips one of the names, and returns its position from 1. Returns 0 if none follows.
  template <std::size_t N>
  unsigned take_name(const std::array<std::string_view, N>& names) {
    for (unsigned i = 0; i < N; ++i)
      if (take_all(names[i])) return i + 1;
    return 0;
  }
  /// Skips a text from `opening` to `closing`, and returns whether there is one.
  bool take_enclosed(std::string_view opening, char closing) {
    const auto end = rest_.starts_with(opening) ? rest_.find(closing) : std::string_view::npos;
    if (end != std::string_view::npos) rest_.remove_prefix(end + 1);
    return end != std::string_view::npos;
  }
  bool at_digit() const { return !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9'; }
  char last() const { return last_; }
  /// Exactly so many digits, and no more than `most`; else the text is no time.
  int number(std::size_t digits, int most) {
    int value = 0;
    for (std::size_t i = 0; i < digits; ++i) {
      if (!at_digit()) return fail();
      value = value * 10 + (rest_.front() - '0');
      rest_.remove_prefix(1);
    }
    return value <= most ? value : fail();
  }
  /// One or two digits, likewise.
  int short_number(int most) {
    return number(rest_.size() > 1 && rest_[1] >= '0' && rest_[1] <= '9' ? 2 : 1, most);
  }
  void expect(std::string_view any_of) {
    if (!take(any_of)) fail();
  }
  int fail() {
    failed_ = true;
    return 0;
  }
  bool failed() const { return failed_; }

private:
  std::string_view rest_;
  char last_ = 0;
  bool failed_ = false;
};

std::int64_t read_fraction(reader& in) {
  std::int64_t microseconds = 0;
  std::int64_t unit = 100'000;
  in.expect("0123456789");
  do {
    microseconds += (in.last() - '0') * unit;
    unit /= 10;
  } while (in.take("0123456789"));
  return microseconds;
}

/// Skips the name that Java, Go and JavaScript print after an offset, which alone decides.
void skip_zone_name(reader& in) {
  constexpr std::string_view capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  while (in.take_enclosed("[", ']')) {
  }
  if (in.take_enclosed(" (", ')') || !in.take(" ")) return;
  const auto allowed = in.take("+-") ? "0123456789" : capitals;
  std::size_t size = 0;
  while (in.take(allowed))
    ++size;
  if (size < 2 || size > 5) in.fail();
  if (!in.take_all(" m=")) return;
  while (in.take("+-.0123456789")) { // Go's monotonic clock
  }
}

/// Returns the microseconds that the zone is ahead of UTC.
std::int64_t read_offset(reader& in) {
  in.take(" ");
  const bool is_named = in.take_all("UTC") || in.take_all("GMT");
  std::int64_t seconds = 0;
  if (in.take("+-")) {
    const std::int64_t sign = in.last() == '-' ? -1 : 1;
    const auto hours = is_named ? in.short_number(23) : in.number(2, 23);
    const auto minutes = in.take(":") || in.at_digit() ? in.number(2, 59) : 0;
    // The local mean times that zones had at first are no whole minutes.
    seconds = sign * (hours * 3'600 + minutes * 60 + (in.take(":") ? in.number(2, 59) : 0));
  } else if (!is_named) {
    in.expect("Zz");
  }
  return seconds * 1'000'000;
}

/// Returns the microseconds since midnight.
std::int64_t read_time_of_day(reader& in, bool has_colons) {
  std::int64_t second = in.number(2, 23) * 3'600;
  if (has_colons) in.expect(":");
  second += in.number(2, 59) * 60;
  std::int64_t fraction = 0;
  if (has_colons ? in.take(":") : in.at_digit()) {
    second += in.number(2, 60);
    if (in.take(".,")) fraction = read_fraction(in);
  }
  return second * 1'000'000 + fraction;
}

/// Reads the time of day and its zone, as microseconds since the midnight of that date in UTC.
std::int64_t read_clock(reader& in, bool has_colons, bool needs_zone) {
  auto clock = read_time_of_day(in, has_colons);
  if (!needs_zone && in.at_end()) return clock;
  clock -= read_offset(in);
  skip_zone_name(in);
  return clock;
}

int read_month_name(reader& in) {
  constexpr std::array<std::string_view, 12> months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                    "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  return static_cast<int>(in.take_name(months));
}

/// Adds the date to a time from read_clock(). Returns nothing unless the whole text was a time.
std::optional<std::int64_t> on_date(const reader& in, int y, int m, int d, std::int64_t clock) {
  using namespace std::chrono;
  const year_month_day date{year{y}, month{static_cast<unsigned>(m)}, day{static_cast<unsigned>(d)}};
  if (in.failed() || !in.at_end() || !date.ok()) return std::nullopt;
  return duration_cast<microseconds>(sys_days{date}.time_since_epoch()).count() + clock;
}

/// Reads "2024-06-01T12:30:00Z", or without separators "20240601T123000Z".
std::optional<std::int64_t> read_numeric_time(reader in, bool has_separators) {
  const auto y = in.number(4, 9999);
  if (has_separators) in.expect("-");
  const auto m = in.number(2, 12);
  if (has_separators) in.expect("-");
  const auto d = in.number(2, 31);
  if (in.failed() || in.at_end()) return on_date(in, y, m, d, 0);
  in.expect("Tt ");
  const auto clock = read_clock(in, has_separators, !has_separators);
  return on_date(in, y, m, d, clock);
}

/// Reads the time of a web server's log: "01/Jun/2024:14:00:00 +0200".
std::optional<std::int64_t> read_log_time(reader in) {
  const auto d = in.number(2, 31);
  in.expect("/");
  const auto m = read_month_name(in);
  in.expect("/");
  const auto y = in.number(4, 9999);
  in.expect(":");
  const auto clock = read_clock(in, true, true);
  return on_date(in, y, m, d, clock);
}

/// Reads what follows "Sat Jun 1 ": "14:00:00 +0200 2024" as date(1) may print it, or git's "14:00:00 2024
/// +0200".
std::optional<std::int64_t> read_time_before_year(reader in, int m, int d) {
  auto clock = read_time_of_day(in, true);
  in.expect(" ");
  const bool zone_is_first = !in.at_digit();
  if (zone_is_first) {
    clock -= read_offset(in);
    in.expect(" ");
  }
  const auto y = in.number(4, 9999);
  if (!zone_is_first) clock -= read_offset(in);
  return on_date(in, y, m, d, clock);
}

/// Reads a time that begins with its weekday: "Sat, 1 Jun 2024 14:00:00 +0200" as in mail and HTTP,
/// JavaScript's "Sat Jun 01 2024 14:00:00 GMT+0200", and those of read_time_before_year().
std::optional<std::int64_t> read_worded_time(reader in) {
  constexpr std::array<std::string_view, 7> weekdays{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
  if (in.take_name(weekdays) == 0) return std::nullopt;
  const bool day_is_first = in.take_all(", ");
  auto d = day_is_first ? in.short_number(31) : 0;
  in.expect(" ");
  const auto m = read_month_name(in);
  in.expect(" ");
  if (!day_is_first) {
    in.take(" ");
    d = in.short_number(31);
    in.expect(" ");
    if (const auto time = read_time_before_year(in, m, d)) return time;
  }
  const auto y = in.number(4, 9999);
  in.expect(" ");
  const auto clock = read_clock(in, true, true);
  return on_date(in, y, m, d, clock);
}

} // namespace

std::optional<std::int64_t> parse_rfc3339(std::string_view text) {
  // Most strings are ruled out by a few of their bytes.
  if (text.size() < 10) return std::nullopt;
  if (text[4] == '-') return read_numeric_time(reader{text}, true);
  if (text[8] == 'T') return read_numeric_time(reader{text}, false);
  if (text.size() < 25) return std::nullopt;
  if (text[2] == '/') return read_log_time(reader{text});
  return text[3] == ',' || text[3] == ' ' ? read_worded_time(reader{text}) : std::nullopt;
}

} // namespace troupe
