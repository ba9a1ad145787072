#include "search/text/columns/number_summary.hpp"

#include "command/decimal_sum.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::search {

namespace {

/// With more, large numbers of the same field would no longer fit the 15 digits of the quick addition.
constexpr int summed_places_max = 6;
/// No addend has more digits, so 128 bits hold the sum of far more of them than an index has.
constexpr int addend_digits_max = 24;

constexpr auto powers_of_ten = [] {
  std::array<wide_integer, addend_digits_max + 1> all{1};
  for (std::size_t i = 1; i < all.size(); ++i)
    all[i] = 10 * all[i - 1];
  return all;
}();

/// Writes the number with a lower exponent, and returns true, unless that takes too many digits.
bool lower_exponent(scaled_integer& number, int exponent) {
  const auto shift = number.exponent - exponent;
  if (shift < 0 || shift > addend_digits_max) return false;
  const auto end = powers_of_ten[static_cast<std::size_t>(addend_digits_max - shift)];
  if (number.digits <= -end || number.digits >= end) return false;
  number = {number.digits * powers_of_ten[static_cast<std::size_t>(shift)], exponent};
  return true;
}

std::string digits_text(wide_integer number) {
  std::array<char, 41> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr};
}

std::string exact_digits(json_number number) {
  return number.beyond != 0 ? to_text(number) : std::string{};
}

} // namespace

scaled_integer scaled_integer::of(json_number number) {
  if (const auto size = std::abs(number.nearest);
      size >= 0x1p53 && size <= 0x1p64 && number.nearest >= -0x1p63)
    return {static_cast<wide_integer>(number.nearest) + number.beyond, 0};
  std::array<char, 32> text{};
  const char* const end =
      std::to_chars(text.data(), text.data() + text.size(), number.nearest, std::chars_format::scientific)
          .ptr;
  std::int64_t digits = 0;
  int places = -1;
  const char* at = text.data();
  for (; *at != 'e'; ++at)
    if (*at >= '0') {
      digits = 10 * digits + (*at - '0');
      ++places;
    }
  int exponent = 0;
  std::from_chars(at + (at[1] == '+' ? 2 : 1), end, exponent);
  return {number.nearest < 0 ? -digits : digits, exponent - places};
}

std::string scaled_integer::text() const {
  auto whole = *this;
  return lower_exponent(whole, 0) ? digits_text(whole.digits)
                                  : digits_text(digits) + 'e' + std::to_string(exponent);
}

void number_summary::add(json_number number, std::uint32_t times) {
  count_ += times;
  widen(number, number);
  const auto one = scaled_integer::of(number);
  add_to_sum({one.digits * times, one.exponent});
}

void number_summary::add(const number_summary& other) {
  count_ += other.count_;
  widen(other.min_, other.max_);
  add_to_sum(other.sum_);
  for (const auto one : other.rest_)
    add_to_sum(one);
}

void number_summary::widen(json_number least, json_number most) {
  min_ = std::min(min_, least);
  max_ = std::max(max_, most);
}

void number_summary::add_to_sum(scaled_integer number) {
  if (number.exponent >= -summed_places_max && lower_exponent(sum_, number.exponent))
    unit_ = static_cast<double>(powers_of_ten[static_cast<std::size_t>(-sum_.exponent)]);
  if (lower_exponent(number, sum_.exponent))
    sum_.digits += number.digits;
  else if (const auto same = std::ranges::find(rest_, number.exponent, &scaled_integer::exponent);
           same != rest_.end())
    same->digits += number.digits;
  else
    rest_.push_back(number);
}

std::string number_summary::sum_text() const {
  if (rest_.empty() && sum_.exponent == 0) return digits_text(sum_.digits);
  auto sum = decimal_sum(sum_.text(), "0").value();
  for (const auto one : rest_)
    sum = decimal_sum(sum, one.text()).value();
  if (!sum.contains('.')) return sum;
  sum.erase(sum.find_last_not_of('0') + 1);
  if (sum.ends_with('.')) sum.pop_back();
  return sum;
}

long double number_summary::approximate(facet_order::statistic which) const {
  using enum facet_order::statistic;
  const auto widened = [](json_number number) {
    return static_cast<long double>(number.nearest) + number.beyond;
  };
  if (which == min || which == max) return widened(which == min ? min_ : max_);
  if (which == count) return static_cast<long double>(count_);
  const auto divisor = which == avg ? static_cast<long double>(count_) : 1;
  if (rest_.empty()) return static_cast<long double>(sum_.digits) / (unit_ * divisor);
  const auto text = sum_text();
  long double total = 0;
  std::from_chars(text.data(), text.data() + text.size(), total);
  return total / divisor;
}

double number_summary::average() const {
  // One division rounds only once, if doubles hold both of its operands.
  const auto dividend = static_cast<double>(sum_.digits);
  const auto divisor = unit_ * static_cast<double>(count_);
  if (rest_.empty() && std::abs(dividend) < 0x1p53 && divisor < 0x1p53) return dividend / divisor;
  return static_cast<double>(approximate(facet_order::statistic::avg));
}

facet_range number_summary::shown_as(std::string field) const {
  if (count_ == 0) return {.field = std::move(field), .sum = "0"};
  return {.field = std::move(field),
          .min = min_.nearest,
          .max = max_.nearest,
          .exact_min = exact_digits(min_),
          .exact_max = exact_digits(max_),
          .count = count_,
          .sum = sum_text(),
          .average = average()};
}

} // namespace troupe::search
