#include "search/documents/scalars.hpp"

#include "base/ascii.hpp"
#include "base/rfc3339.hpp"
#include "command/decimal.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace troupe::search {

namespace {

std::string significant_digits(std::string_view number) {
  std::string digits{number.substr(0, number.find_first_of("eE"))};
  std::erase_if(digits, [](char c) { return !ascii::is_digit(c); });
  digits.erase(0, digits.find_first_not_of('0'));
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

/// A whole number stays exact, also where it is written as 9007199254740993.0.
std::string_view without_zero_fraction(std::string_view number) {
  const auto last = number.find_last_not_of('0');
  return last != std::string_view::npos && number[last] == '.' ? number.substr(0, last) : number;
}

/// The calendar repeats itself after 400 years, so a far time is read as one of a near cycle.
std::optional<std::int64_t> time_of_far_year(std::string_view text) {
  constexpr std::int64_t cycle_microseconds = 146'097LL * 86'400'000'000;
  constexpr int cycles_max = 700;
  const bool is_before_christ = text.ends_with(" BC");
  if (is_before_christ) text.remove_suffix(3);
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  const auto digits = text.substr(0, 8).find_first_not_of("0123456789");
  if (digits < 4 || digits > 7 || text[digits] != '-') return std::nullopt;
  int year = 0;
  for (const char digit : text.substr(0, digits))
    year = 10 * year + (digit - '0');
  year = is_before_christ ? 1 - year : is_negative ? -year : year;
  const auto near = parse_rfc3339(std::to_string(2'000 + year % 400).append(text.substr(digits)));
  if (!near) return std::nullopt;
  const auto cycles = year / 400 - 5;
  if (std::abs(cycles) > cycles_max) return cycle_microseconds * (cycles < 0 ? -1 : 1) * (cycles_max + 2);
  return *near + cycles * cycle_microseconds;
}

} // namespace

std::optional<json_number> number_of_string(std::string_view text) {
  if (!is_json_number(text)) return std::nullopt;
  auto number = parse_json_number(without_zero_fraction(text));
  if (!number || (number->nearest > -0x1p63 && number->nearest < 0x1p64) || keeps_its_digits(text))
    return number;
  // The doubles next to the limits of 64 bits stand for the integers within them too.
  const bool is_at_limit = number->nearest == -0x1p63 || number->nearest == 0x1p64;
  const auto exact = decimal::read(text);
  const bool is_above = is_at_limit || !exact
                            ? number->nearest > 0
                            : std::is_gt(exact->compare_to(decimal::read(to_text(*number)).value()));
  number->beyond = is_above ? 1 : -1;
  return number;
}

bool keeps_its_digits(std::string_view number) {
  constexpr std::size_t digits_max = std::numeric_limits<double>::max_digits10;
  number = without_zero_fraction(number);
  return number.size() <= digits_max || to_text(parse_json_number(number).value()) == number ||
         significant_digits(number).size() <= digits_max;
}

std::string rounded_digits(std::string_view numeral) {
  if (keeps_its_digits(numeral)) return {};
  auto digits = significant_digits(numeral);
  if (!numeral.starts_with('-')) return digits;
  for (auto& c : digits)
    c = static_cast<char>('9' - c + '0');
  return digits + '~';
}

std::optional<std::int64_t> time_of_string(std::string_view text) {
  if (text == "infinity") return infinite_time;
  if (text == "-infinity") return -infinite_time;
  if (text.size() < 10) return std::nullopt;
  // "BC" would pass for the name of a zone.
  if (!text.ends_with(" BC"))
    if (const auto time = parse_rfc3339(text)) return time;
  return ascii::is_digit(text[1]) ? time_of_far_year(text) : std::nullopt;
}

} // namespace troupe::search
