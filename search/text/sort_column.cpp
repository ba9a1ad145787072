#include "search/text/sort_column.hpp"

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

void sort_column::add_string(doc_id d, std::string_view value) {
  if (const auto time = parse_rfc3339(value))
    value = times_.emplace_back(sortable_time(*time).append(finer_digits(value)));
  add(d, {kind::string, 0, value});
}

void sort_column::add(doc_id d, const entry& value) {
  auto& kept = values_[static_cast<std::size_t>(std::ranges::lower_bound(docs_, d) - docs_.begin())];
  if (std::is_lt(compare(value, kept))) kept = value;
}

std::weak_ordering sort_column::compare(const entry& a, const entry& b) const {
  if (a.tag != b.tag) return a.tag <=> b.tag;
  const auto& first = descending_ ? b : a;
  const auto& second = descending_ ? a : b;
  if (a.tag == kind::string) return first.text <=> second.text;
  if (first.number == second.number) return std::weak_ordering::equivalent;
  return first.number < second.number ? std::weak_ordering::less : std::weak_ordering::greater;
}

} // namespace troupe::search
