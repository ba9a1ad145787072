#include "base/json_number.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>

namespace troupe {

namespace {

/// Holds every whole number of 64 bits, and its difference to the nearest double.
using wide = long double;
static_assert(std::numeric_limits<wide>::digits >= 64);

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// Length of the number at the beginning of a text; 0: there is none.
std::size_t number_size(std::string_view text) {
  std::size_t at = 0;
  auto is = [&](char c) { return at < text.size() && text[at] == c; };
  auto digits = [&] {
    const auto begin = at;
    while (at < text.size() && is_digit(text[at]))
      ++at;
    return at > begin;
  };
  if (is('-')) ++at;
  if (is('0'))
    ++at;
  else if (!digits())
    return 0;
  if (is('.')) {
    ++at;
    if (!digits()) return 0;
  }
  if (is('e') || is('E')) {
    ++at;
    if (is('+') || is('-')) ++at;
    if (!digits()) return 0;
  }
  return at;
}

/// The number if the whole text is one of type T.
template <class T>
std::optional<T> read_as(std::string_view text) {
  T number{};
  const auto* end = text.data() + text.size();
  // For a double, result_out_of_range means too large or too close to zero.
  auto [stop, problem] = std::from_chars(text.data(), end, number);
  if (problem != std::errc{} || stop != end) return std::nullopt;
  return number;
}

template <class Whole>
json_number exact(Whole number) {
  json_number out{static_cast<double>(number)};
  out.beyond = static_cast<std::int16_t>(static_cast<wide>(number) - wide{out.nearest});
  return out;
}

template <class T, class... Format>
std::string shortest(T number, Format... format) {
  std::array<char, 32> text;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number, format...).ptr};
}

} // namespace

bool is_json_number(std::string_view text) {
  return !text.empty() && number_size(text) == text.size();
}

std::optional<json_number> parse_json_number(std::string_view text) {
  if (auto whole = read_as<std::uint64_t>(text)) return exact(*whole);
  if (auto whole = read_as<std::int64_t>(text)) return exact(*whole);
  auto number = read_as<double>(text);
  if (!number || !std::isfinite(*number)) return std::nullopt;
  return json_number{*number};
}

std::string to_text(json_number number) {
  const auto size = std::fabs(number.nearest);
  if (size < 0x1p53) {
    if (const auto whole = static_cast<std::int64_t>(number.nearest);
        static_cast<double>(whole) == number.nearest)
      return shortest(whole);
  } else {
    const auto value = wide{number.nearest} + number.beyond;
    if (value >= 0 && value <= wide{std::numeric_limits<std::uint64_t>::max()})
      return shortest(static_cast<std::uint64_t>(value));
    if (value < 0 && value >= wide{std::numeric_limits<std::int64_t>::min()})
      return shortest(static_cast<std::int64_t>(value));
  }
  const bool plain = size >= 1e-6 && size < 1e21;
  return shortest(number.nearest, plain ? std::chars_format::fixed : std::chars_format::scientific);
}

} // namespace troupe
