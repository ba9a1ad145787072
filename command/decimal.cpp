#include "command/decimal.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

namespace troupe {

namespace {

/// Removes a sign from the front of the text, and returns it as 1 or -1.
int take_sign(std::string_view& text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative ? -1 : 1;
}

bool is_digit_run(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, ascii::is_digit);
}

} // namespace

std::optional<decimal> decimal::read(std::string_view text) {
  if (text.size() > bytes_max) return std::nullopt;
  text = ascii::trimmed(text);
  decimal out;
  out.sign_ = take_sign(text);
  if (const auto mark = text.find_first_of("eE"); mark != std::string_view::npos) {
    auto power = text.substr(mark + 1);
    const auto sign = take_sign(power);
    std::uint32_t size = 0;
    if (!is_digit_run(power) || std::from_chars(power.begin(), power.end(), size).ec != std::errc{})
      return std::nullopt;
    out.exponent_ = sign * std::int64_t{size};
    text = text.substr(0, mark);
  }
  const auto whole = text.substr(0, text.find('.'));
  const auto fraction = whole.size() < text.size() ? text.substr(whole.size() + 1) : "0";
  if (!is_digit_run(whole) || !is_digit_run(fraction)) return std::nullopt;
  const auto all = std::string{whole}.append(fraction);
  const auto first = all.find_first_not_of('0');
  if (first == std::string::npos) return decimal{};
  out.digits_ = all.substr(first, all.find_last_not_of('0') + 1 - first);
  out.exponent_ += std::ssize(whole) - static_cast<std::int64_t>(first);
  return out;
}

std::strong_ordering decimal::compare_to(const decimal& other) const {
  if (sign_ != other.sign_) return sign_ <=> other.sign_;
  const auto mine = std::tie(exponent_, digits_);
  const auto theirs = std::tie(other.exponent_, other.digits_);
  return sign_ < 0 ? theirs <=> mine : mine <=> theirs;
}

} // namespace troupe
