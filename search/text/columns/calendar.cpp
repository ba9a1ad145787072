#include "search/text/columns/calendar.hpp"

#include "base/rfc3339.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

/// libstdc++ asks this function where tzdata is. That of conda-forge would look only beside itself.
namespace __gnu_cxx { // NOLINT(bugprone-reserved-identifier)
const char* zoneinfo_dir_override() {
  return "/usr/share/zoneinfo";
}
} // namespace __gnu_cxx

namespace troupe::search {

namespace {

namespace chrono = std::chrono;

/// The library lists all changes of the clocks up to the time that it is asked for. They repeat themselves
/// after 400 years, so this returns by how many days a later time is moved back.
chrono::days cycles_beyond_rules(chrono::days since_1970) {
  constexpr chrono::days cycle{146'097};
  constexpr auto first = chrono::sys_days{chrono::year{2100} / 1 / 1}.time_since_epoch();
  return since_1970 < first ? chrono::days{} : (since_1970 - first) / cycle * cycle;
}

/// Returns the first day of the period that comes `shift` periods after that of this day. Precondition: the
/// unit is no hour.
chrono::local_days first_day(chrono::local_days day, time_unit unit, int shift) {
  if (unit == time_unit::day) return day + chrono::days{shift};
  if (unit == time_unit::week) return day - (chrono::weekday{day} - chrono::Monday) + chrono::weeks{shift};
  const int months = unit == time_unit::month ? 1 : unit == time_unit::quarter ? 3 : 12;
  const chrono::year_month_day date{day};
  const auto passed = static_cast<int>(unsigned{date.month()} - 1) % months;
  return chrono::local_days{date.year() / date.month() / 1 + chrono::months{shift * months - passed}};
}

} // namespace

std::optional<calendar> calendar::of_zone(std::string_view name) {
  if (name.empty() || name == "UTC" || name == "GMT") return calendar{};
  calendar made;
  if (name.starts_with('+') || name.starts_with('-')) {
    const auto midnight = parse_rfc3339(absl::StrCat("1970-01-01T00:00GMT", std::string{name}));
    if (!midnight) return std::nullopt;
    made.fixed_offset_ = chrono::seconds{-*midnight / 1'000'000};
    return made;
  }
  const auto& all = chrono::get_tzdb();
  const bool is_known = std::ranges::binary_search(all.zones, name, {}, &chrono::time_zone::name) ||
                        std::ranges::binary_search(all.links, name, {}, &chrono::time_zone_link::name);
  if (!is_known || !name.contains('/')) return std::nullopt;
  made.zone_ = all.locate_zone(name);
  return made;
}

chrono::sys_info calendar::rules_at(time t) const {
  if (zone_ == nullptr)
    return {chrono::sys_seconds::min(), chrono::sys_seconds::max(), fixed_offset_, {}, {}};
  const auto shift = cycles_beyond_rules(chrono::floor<chrono::days>(t.time_since_epoch()));
  auto rules = zone_->get_info(t - shift);
  rules.begin += shift;
  rules.end += shift;
  return rules;
}

calendar::time calendar::start_of(chrono::local_days day) const {
  if (zone_ == nullptr) return time{day.time_since_epoch() - fixed_offset_};
  const auto shift = cycles_beyond_rules(day.time_since_epoch());
  // This gives the end of a gap that skips midnight, and the first of two midnights.
  return zone_->to_sys(day - shift, chrono::choose::earliest) + shift;
}

calendar::period calendar::hour_around(time t) const {
  const auto rules = rules_at(t);
  const time from = chrono::floor<chrono::hours>(t + rules.offset) - rules.offset;
  period hour{from, from + chrono::hours{1}};
  // Some zones move their clocks by half an hour, or in the middle of an hour.
  if (offset_at(hour.from) != rules.offset) hour.from = rules.begin;
  if (offset_at(hour.to) != rules.offset) hour.to = rules.end;
  return hour;
}

calendar::period calendar::around(time t, time_unit unit) const {
  if (unit == time_unit::hour) return hour_around(t);
  const chrono::local_days day{chrono::floor<chrono::days>(t + offset_at(t)).time_since_epoch()};
  const auto start = [&](int shift) { return start_of(first_day(day, unit, shift)); };
  const period usual{start(0), start(1)};
  // A change of the clocks may cross midnight.
  if (t < usual.from) return {start(-1), usual.from};
  return t < usual.to ? usual : period{usual.to, start(2)};
}

std::string calendar::text_of(time t) const {
  const auto exact = offset_at(t);
  auto offset = chrono::duration_cast<chrono::minutes>(exact);
  // RFC 3339 cannot write the seconds of the local mean times that zones had at first.
  if (offset != exact) offset = {};
  const auto local = chrono::floor<chrono::seconds>(t) + offset;
  const auto day = chrono::floor<chrono::days>(local);
  const chrono::year_month_day date{day};
  const chrono::hh_mm_ss clock{local - day};
  const auto two = [](auto number) { return absl::Dec(number, absl::kZeroPad2); };
  auto text = absl::StrCat(absl::Dec(int{date.year()}, absl::kZeroPad4), "-", two(unsigned{date.month()}),
                           "-", two(unsigned{date.day()}), "T", two(clock.hours().count()), ":",
                           two(clock.minutes().count()), ":", two(clock.seconds().count()));
  const auto minutes = std::abs(offset.count());
  if (minutes == 0) return text + 'Z';
  return absl::StrCat(text, offset.count() < 0 ? "-" : "+", two(minutes / 60), ":", two(minutes % 60));
}

} // namespace troupe::search
