#include "search/words/digit_groups.hpp"

#include "base/utf8.hpp"
#include "search/words/ascii_forms.hpp"

#include <algorithm>
#include <span>
#include <unicode/uchar.h>
#include <utility>

namespace troupe::search {

namespace {

enum class gap : std::uint8_t { mark, space, loose, too_wide };

struct digit_group {
  grouped_number digits;
  gap before = gap::too_wide;
  bool follows_plus = false;
};

/// Returns the ASCII character that stands for a code point between digits. Unicode's special spaces are put
/// within a number, so they count as a mark, and become \v.
char32_t sign_of(char32_t c) {
  if (c < 0x80) return c;
  if (c == U'\u2019') return '\'';
  if (c == U'\u2212' || u_charType(static_cast<UChar32>(c)) == U_DASH_PUNCTUATION) return '-';
  const auto form = ascii_form_of(c);
  return c == U'\u00B7' ? U'.' : form == ' ' ? U'\v' : form;
}

gap gap_of(std::u32string_view signs) {
  constexpr std::size_t loose_signs_max = 3;
  if (signs == U" ") return gap::space;
  if (signs.size() == 1 && std::u32string_view{U".,-/'_\v"}.contains(signs.front())) return gap::mark;
  return signs.size() <= loose_signs_max && signs.find_first_not_of(U" \v()-/") == signs.npos ? gap::loose
                                                                                              : gap::too_wide;
}

std::vector<digit_group> digit_groups_in(std::string_view text) {
  std::vector<digit_group> groups;
  std::u32string signs; // the last few since the last digit
  for (std::size_t at = 0; at < text.size();) {
    const auto c = decode_utf8(text, at);
    if (const auto sign = sign_of(c.value); sign < '0' || sign > '9') {
      if (signs.size() > 3) signs.erase(0, 1);
      signs += sign;
    } else {
      if (groups.empty() || !signs.empty())
        groups.push_back(
            {{at, at, {}}, groups.empty() ? gap::too_wide : gap_of(signs), signs.ends_with('+')});
      signs.clear();
      groups.back().digits.digits += static_cast<char>(sign);
      groups.back().digits.end = at + c.size;
    }
    at += c.size;
  }
  return groups;
}

grouped_number joined(std::span<const digit_group> run) {
  grouped_number all{run.front().digits.begin, run.back().digits.end, {}};
  for (const auto& one : run)
    all.digits += one.digits.digits;
  return all;
}

} // namespace

std::vector<grouped_number> grouped_numbers(std::string_view text) {
  std::vector<grouped_number> all;
  const auto add = [&](std::span<const digit_group> run) {
    if (run.size() < 2 || run.size() > grouped_digits_max) return;
    if (auto one = joined(run);
        one.digits.size() >= grouped_digits_min && one.digits.size() <= grouped_digits_max)
      all.push_back(std::move(one));
  };
  const auto groups = digit_groups_in(text);
  for (const auto widest : {gap::loose, gap::space, gap::mark})
    for (auto first = groups.begin(), end = first; first != groups.end(); first = end) {
      end =
          std::find_if(first + 1, groups.end(), [&](const digit_group& one) { return one.before > widest; });
      if (!std::ranges::contains(first + 1, end, widest, &digit_group::before)) continue;
      add({first, end});
      if (first->follows_plus) add({first + 1, end});
    }
  std::ranges::stable_sort(all, {}, &grouped_number::begin);
  return all;
}

std::string joined_digits(std::string_view text) {
  const auto groups = digit_groups_in(text);
  if (groups.size() < 2 || std::ranges::count(groups, gap::too_wide, &digit_group::before) > 1) return {};
  auto all = joined(groups);
  return all.begin == 0 && all.end == text.size() ? std::move(all.digits) : "";
}

} // namespace troupe::search
