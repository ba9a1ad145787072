#include "base/rfc3339.hpp"

#include <chrono>

namespace troupe {

namespace {

/// Reads a text from its beginning.
class reader {
public:
  explicit reader(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  bool take(std::string_view any_of) {
    if (rest_.empty() || any_of.find(rest_.front()) == std::string_view::npos) return false;
    last_ = rest_.front();
    rest_.remove_prefix(1);
    return true;
  }
  bool take_all(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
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

/// Seconds that the zone is ahead of UTC.
std::int64_t read_zone(reader& in) {
  if (in.at_end() || in.take("Zz")) return 0;
  in.take(" ");
  if (in.take_all("UTC") || in.take_all("GMT")) return 0;
  in.expect("+-");
  const std::int64_t sign = in.last() == '-' ? -1 : 1;
  std::int64_t minutes = std::int64_t{in.number(2, 23)} * 60;
  if (in.take(":") || in.at_digit()) minutes += in.number(2, 59);
  if (minutes == 0) in.take_all(" UTC");
  return sign * minutes * 60;
}

} // namespace

std::optional<std::int64_t> parse_rfc3339(std::string_view text) {
  using namespace std::chrono;
  if (text.size() < 10 || text[4] != '-') return std::nullopt; // most strings, quickly
  reader in{text};
  const year y{in.number(4, 9999)};
  in.expect("-");
  const month m{static_cast<unsigned>(in.number(2, 12))};
  in.expect("-");
  const day d{static_cast<unsigned>(in.number(2, 31))};
  const year_month_day date{y, m, d};
  if (in.failed() || !date.ok()) return std::nullopt;
  const std::int64_t midnight = duration_cast<seconds>(sys_days{date}.time_since_epoch()).count();
  if (in.at_end()) return midnight * 1'000'000;
  in.expect("Tt ");
  std::int64_t second = in.number(2, 23) * 3'600;
  in.expect(":");
  second += in.number(2, 59) * 60;
  std::int64_t fraction = 0;
  if (in.take(":")) {
    second += in.number(2, 60);
    if (in.take(".,")) fraction = read_fraction(in);
  }
  second -= read_zone(in);
  if (in.failed() || !in.at_end()) return std::nullopt;
  return (midnight + second) * 1'000'000 + fraction;
}

} // namespace troupe
