#include "command/decimal_sum.hpp"

#include "base/json_number.hpp"

#include <algorithm>
#include <charconv>

namespace troupe {

namespace {

/// A number without an exponent.
struct fixed_point {
  bool is_negative = false;
  std::string digits;     ///< more than `places`
  std::size_t places = 0; ///< of the digits, those after the point

  /// Leaves one digit before the point, or those that are significant.
  void trim() { digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - places - 1)); }
  void widen(std::size_t whole_digits, std::size_t new_places) {
    digits.insert(0, whole_digits - (digits.size() - places), '0').append(new_places - places, '0');
    places = new_places;
  }
};

std::optional<fixed_point> read_fixed_point(std::string_view text) {
  constexpr auto longest = 2 * decimal_sum_digits_max; // This bounds the work before the digits are counted.
  if (text.size() > longest || !is_json_number(text)) return std::nullopt;
  fixed_point out;
  out.is_negative = text.starts_with('-');
  text.remove_prefix(out.is_negative ? 1 : 0);
  std::ptrdiff_t places = 0;
  if (const auto mark = text.find_first_of("eE"); mark != std::string_view::npos) {
    const auto power = text.substr(text.find_first_not_of("+-", mark + 1));
    std::size_t size = 0;
    if (std::from_chars(power.begin(), power.end(), size).ec != std::errc{} || size > longest)
      return std::nullopt;
    places = (text[mark + 1] == '-' ? 1 : -1) * static_cast<std::ptrdiff_t>(size);
    text = text.substr(0, mark);
  }
  out.digits = text;
  if (const auto point = text.find('.'); point != std::string_view::npos) {
    out.digits.erase(point, 1);
    places += static_cast<std::ptrdiff_t>(out.digits.size() - point);
  }
  if (places < 0) out.digits.append(static_cast<std::size_t>(-places), '0');
  out.places = static_cast<std::size_t>(std::max<std::ptrdiff_t>(places, 0));
  out.digits.insert(0, out.places, '0');
  out.trim();
  if (out.digits.size() > decimal_sum_digits_max) return std::nullopt;
  return out;
}

} // namespace

std::optional<std::string> decimal_sum(std::string_view left, std::string_view right) {
  auto sum = read_fixed_point(left);
  auto other = read_fixed_point(right);
  if (!sum || !other) return std::nullopt;
  const auto places = std::max(sum->places, other->places);
  const auto whole_digits =
      1 + std::max(sum->digits.size() - sum->places, other->digits.size() - other->places);
  sum->widen(whole_digits, places);
  other->widen(whole_digits, places);
  if (sum->digits < other->digits) std::swap(sum, other); // The larger magnitude gives the sign.
  const int sign = sum->is_negative == other->is_negative ? 1 : -1;
  int carry = 0;
  for (auto at = sum->digits.size(); at-- > 0;) {
    const int digit = (sum->digits[at] - '0') + sign * (other->digits[at] - '0') + carry;
    carry = digit < 0 ? -1 : digit / 10;
    sum->digits[at] = static_cast<char>('0' + digit - 10 * carry);
  }
  sum->trim();
  auto text = std::move(sum->digits);
  if (text.size() > decimal_sum_digits_max) return std::nullopt;
  const bool is_zero = text.find_first_not_of('0') == std::string::npos;
  if (places > 0) text.insert(text.size() - places, 1, '.');
  return sum->is_negative && !is_zero ? '-' + text : text;
}

} // namespace troupe
