#include "search/words/digit_groups.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"

#include <utility>

namespace troupe::search {

namespace {

/// Precondition: a digit is at `begin`.
grouped_number digit_groups_at(std::string_view text, std::size_t begin, bool across_spaces) {
  constexpr std::u32string_view separators = U".,-/'_\u2019\u2010\u2011\u2013\u00A0\u2009\u202F";
  grouped_number found{begin, begin, {}};
  for (auto at = begin; at < text.size();) {
    const auto c = decode_utf8(text, at);
    if (ascii::is_digit(text[at])) {
      found.digits += text[at];
      found.end = at + 1;
    } else if (at != found.end ||
               (c.value == ' ' ? !across_spaces : separators.find(c.value) == std::u32string_view::npos)) {
      break;
    }
    at += c.size;
  }
  return found;
}

} // namespace

std::vector<grouped_number> grouped_numbers(std::string_view text) {
  std::vector<grouped_number> all;
  const auto add = [&](grouped_number one) {
    const auto digits = one.digits.size();
    if (digits >= grouped_digits_min && digits <= grouped_digits_max && digits < one.end - one.begin)
      all.push_back(std::move(one));
  };
  for (std::size_t at = 0, spaced_end = 0; at < text.size(); ++at) {
    if (!ascii::is_digit(text[at])) continue;
    auto tight = digit_groups_at(text, at, false);
    if (at >= spaced_end) {
      auto spaced = digit_groups_at(text, at, true);
      spaced_end = spaced.end;
      if (spaced.end != tight.end) add(std::move(spaced));
    }
    at = tight.end;
    add(std::move(tight));
  }
  return all;
}

std::string joined_digits(std::string_view text) {
  if (text.empty() || !ascii::is_digit(text.front())) return {};
  auto found = digit_groups_at(text, 0, true);
  return found.end == text.size() && found.digits.size() < text.size() ? std::move(found.digits) : "";
}

} // namespace troupe::search
