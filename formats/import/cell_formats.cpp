#include "formats/import/cell_formats.hpp"

#include "base/ascii.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>

namespace troupe::importer {

namespace {

constexpr std::int64_t day_ms = 86'400'000;

/// The hours may exceed a day.
std::string clock_text(std::int64_t ms) {
  const auto text = absl::StrFormat("%02d:%02d:%02d", ms / 3'600'000, ms / 60'000 % 60, ms / 1'000 % 60);
  return ms % 1'000 == 0 ? text : absl::StrFormat("%s.%03d", text, ms % 1'000);
}

std::string serial_date_text(double serial, const cell_format& shown_as, bool from_1904) {
  using namespace std::chrono;
  const auto ms = static_cast<std::int64_t>(std::llround(serial * day_ms));
  if (!shown_as.has_date) return clock_text(ms);
  const auto number = ms / day_ms;
  // Day 60 is 29 February 1900, which did not exist.
  const sys_days epoch = from_1904 ? 1904y / 1 / 1 : number < 60 ? 1899y / 12 / 31 : 1899y / 12 / 30;
  const year_month_day date{epoch + days{number}};
  const auto text =
      absl::StrFormat("%04d-%02d-%02d", int{date.year()}, unsigned{date.month()}, unsigned{date.day()});
  return shown_as.has_time || ms % day_ms != 0 ? text + " " + clock_text(ms % day_ms) : text;
}

} // namespace

cell_format built_in_format(std::uint32_t id) {
  const auto within = [id](std::uint32_t first, std::uint32_t last) { return id >= first && id <= last; };
  if (within(18, 21) || within(32, 33) || within(45, 47)) return {false, true};
  return {within(14, 22) || within(27, 36) || within(50, 58), id == 22};
}

cell_format format_of_code(std::string_view code) {
  if (auto mask = digit_mask::of_code(code))
    return {false, false, std::make_shared<const digit_mask>(*std::move(mask))};
  std::string letters;
  for (std::size_t at = 0; at < code.size() && code[at] != ';'; ++at) {
    const char c = ascii::to_lower(code[at]);
    if (c == '\\' || c == '_' || c == '*') {
      ++at;
    } else if (c == '"' || c == '[') {
      const auto end = std::min(code.find(c == '"' ? '"' : ']', at + 1), code.size());
      // [h] is elapsed time, [Red] a colour.
      if (c == '[' && end > at + 1 && code.find_first_not_of("hHmMsS", at + 1) == end) letters += 'h';
      at = end;
    } else {
      letters += c;
    }
  }
  const auto has = [&](const char* some) { return letters.find_first_of(some) != std::string::npos; };
  return {has("yd") || (has("m") && !has("hs")), has("hs")};
}

std::string number_cell_text(std::string_view stored, const cell_format& shown_as, bool from_1904) {
  constexpr double serial_max = 2'957'000; // in the year 9999
  double value = 0;
  const auto [end, failure] = std::from_chars(stored.data(), stored.data() + stored.size(), value);
  if (failure != std::errc{} || end != stored.data() + stored.size()) return std::string{stored};
  if ((shown_as.has_date || shown_as.has_time) && value >= 0 && value < serial_max)
    return serial_date_text(value, shown_as, from_1904);
  const auto is_whole = [](std::string_view text) { return std::ranges::all_of(text, ascii::is_digit); };
  // Spreadsheets show 15 digits, and store 9.99 as 9.9900000000000002.
  auto text = is_whole(stored) ? std::string{stored} : absl::StrFormat("%.15g", value);
  const auto code = shown_as.mask && is_whole(text) ? shown_as.mask->apply(text, value) : std::nullopt;
  if (!code) return text;
  // A code such as 123.456 or 10-11-2012 must become neither a number nor a date.
  const auto shown = std::string{ascii::trimmed(*code)};
  return is_whole(shown) || shown.find('"') != std::string::npos ? shown : "=\"" + shown + "\"";
}

} // namespace troupe::importer
