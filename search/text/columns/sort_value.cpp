#include "search/text/columns/sort_value.hpp"

#include "base/rfc3339.hpp"

#include <algorithm>
#include <chrono>

namespace troupe::search {

namespace {

/// The day as text, which keeps its place among other strings, and five bytes for the time of day.
std::string sortable_time(std::int64_t microseconds_since_1970) {
  using namespace std::chrono;
  const sys_time<microseconds> first{sys_days{year{0} / 1 / 1}};
  const sys_time<microseconds> end{sys_days{year{10'000} / 1 / 1}};
  const auto time =
      std::clamp(sys_time<microseconds>{microseconds{microseconds_since_1970}}, first, end - microseconds{1});
  const auto midnight = floor<days>(time);
  const year_month_day date{midnight};
  std::string out = "0000-00-00";
  const auto write = [&](std::size_t last, unsigned number) {
    for (; number != 0; number /= 10)
      out[last--] = static_cast<char>('0' + number % 10);
  };
  write(3, static_cast<unsigned>(static_cast<int>(date.year())));
  write(6, static_cast<unsigned>(date.month()));
  write(9, static_cast<unsigned>(date.day()));
  for (int shift = 32; shift >= 0; shift -= 8)
    out += static_cast<char>(((time - midnight).count() >> shift) & 0xFF);
  return out;
}

/// The digits of a time beyond the microseconds, without zeros at their end.
std::string_view finer_digits(std::string_view time) {
  constexpr std::size_t microsecond_digits = 6;
  const auto mark = time.find_first_of(".,");
  if (mark == std::string_view::npos) return {};
  auto digits = time.substr(mark + 1);
  digits = digits.substr(0, digits.find_first_not_of("0123456789"));
  digits.remove_prefix(std::min(digits.size(), microsecond_digits));
  return digits.substr(0, digits.find_last_not_of('0') + 1);
}

} // namespace

std::partial_ordering compare(const sort_value& a, const sort_value& b, bool descending) {
  return descending && a.tag == b.tag ? b <=> a : a <=> b;
}

std::string_view sortable_text(std::string_view text, std::string& scratch) {
  const auto time = parse_rfc3339(text);
  if (!time) return text;
  return scratch.assign(sortable_time(*time)).append(finer_digits(text));
}

sort_value value_of_string(std::string_view text) {
  std::string scratch;
  return {sort_value::kind::string, {}, std::string{sortable_text(text, scratch)}};
}

std::optional<std::int64_t> time_in(const sort_value& value) {
  constexpr std::size_t date_bytes = 10;
  constexpr std::size_t clock_bytes = 5;
  constexpr auto day = std::chrono::microseconds{std::chrono::days{1}}.count();
  const std::string_view text = value.text;
  if (text.size() < date_bytes + clock_bytes) return std::nullopt;
  const auto midnight = parse_rfc3339(text.substr(0, date_bytes));
  std::int64_t clock = 0;
  for (const char byte : text.substr(date_bytes, clock_bytes))
    clock = clock << 8 | static_cast<unsigned char>(byte);
  return midnight && clock < day ? std::optional{*midnight + clock} : std::nullopt;
}

} // namespace troupe::search
