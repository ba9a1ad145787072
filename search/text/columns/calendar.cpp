#include "search/text/columns/calendar.hpp"

#include "base/assert.hpp"

#include <absl/strings/str_cat.h>
#include <unicode/basictz.h>
#include <unicode/tztrans.h>

namespace troupe::search {

namespace {

namespace chrono = std::chrono;

template <class Time>
UDate icu_date(Time t) {
  return static_cast<UDate>(chrono::floor<chrono::milliseconds>(t.time_since_epoch()).count());
}

calendar::time time_of_transition(const icu::TimeZoneTransition& change) {
  return calendar::time{chrono::milliseconds{static_cast<std::int64_t>(change.getTime())}};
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
  const bool is_offset = name.starts_with('+') || name.starts_with('-');
  if (!is_offset && !name.contains('/')) return std::nullopt;
  const auto id = (is_offset ? "GMT" : "") + std::string{name};
  const std::shared_ptr<const icu::TimeZone> zone{
      icu::TimeZone::createTimeZone(icu::UnicodeString::fromUTF8(id))};
  calendar made;
  made.zone_ = std::dynamic_pointer_cast<const icu::BasicTimeZone>(zone);
  if (icu::UnicodeString found; !made.zone_ || zone->getID(found) == UCAL_UNKNOWN_ZONE_ID)
    return std::nullopt;
  return made;
}

chrono::milliseconds calendar::offset_at(time t) const {
  std::int32_t standard = 0;
  std::int32_t saving = 0;
  auto status = U_ZERO_ERROR;
  if (zone_) zone_->getOffset(icu_date(t), static_cast<UBool>(false), standard, saving, status);
  TROUPE_ASSERT(U_SUCCESS(status), "a zone has an offset at each time");
  return chrono::milliseconds{standard + saving};
}

calendar::time calendar::start_of(chrono::local_days day) const {
  std::int32_t standard = 0;
  std::int32_t saving = 0;
  auto status = U_ZERO_ERROR;
  // The former offset gives the end of a gap that skips midnight, and the first of two midnights.
  if (zone_)
    zone_->getOffsetFromLocal(icu_date(day), UCAL_TZ_LOCAL_FORMER, UCAL_TZ_LOCAL_FORMER, standard, saving,
                              status);
  TROUPE_ASSERT(U_SUCCESS(status), "a zone has an offset on each day");
  return time{day.time_since_epoch() - chrono::milliseconds{standard + saving}};
}

calendar::period calendar::hour_around(time t) const {
  const auto offset = offset_at(t);
  const time from = chrono::floor<chrono::hours>(t + offset) - offset;
  period hour{from, from + chrono::hours{1}};
  // Some zones move their clocks by half an hour, or in the middle of an hour.
  icu::TimeZoneTransition change;
  if (offset_at(hour.from) != offset &&
      zone_->getPreviousTransition(icu_date(t), static_cast<UBool>(true), change) != 0)
    hour.from = time_of_transition(change);
  if (offset_at(hour.to) != offset &&
      zone_->getNextTransition(icu_date(t), static_cast<UBool>(false), change) != 0)
    hour.to = time_of_transition(change);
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
