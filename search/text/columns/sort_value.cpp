#include "search/text/columns/sort_value.hpp"

#include "search/documents/scalars.hpp"

#include <algorithm>
#include <chrono>

namespace troupe::search {

namespace {

std::string with_bytes_of(std::string text, std::int64_t number, int count) {
  while (count-- > 0)
    text += static_cast<char>((number >> (8 * count)) & 0xFF);
  return text;
}

/// The day as text, which keeps its place among other strings, and five bytes for the time of day. The times
/// of years without four digits stand before and behind those of all others.
std::string sortable_time(std::int64_t microseconds_since_1970) {
  using namespace std::chrono;
  const sys_time<microseconds> time{microseconds{microseconds_since_1970}};
  if (time < sys_days{year{0} / 1 / 1}) return with_bytes_of("0000-00-00", microseconds_since_1970, 8);
  if (time >= sys_days{year{10'000} / 1 / 1}) return with_bytes_of("9999-99-99", microseconds_since_1970, 8);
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
  return with_bytes_of(std::move(out), (time - midnight).count(), 5);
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
  const auto time = time_of_string(text);
  // As texts, "-infinity" and "infinity" are on either side of all digits.
  if (!time || std::abs(*time) == infinite_time) return text;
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
  const auto midnight = time_of_string(text.substr(0, date_bytes));
  std::int64_t clock = 0;
  for (const char byte : text.substr(date_bytes, clock_bytes))
    clock = clock << 8 | static_cast<unsigned char>(byte);
  return midnight && clock < day ? std::optional{*midnight + clock} : std::nullopt;
}

} // namespace troupe::search
