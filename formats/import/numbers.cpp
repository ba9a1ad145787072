#include "formats/import/numbers.hpp"

#include "base/json_number.hpp"
#include "formats/import/fields.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

/// Beside the point or comma: space, apostrophe, no-break space, narrow no-break space, thin space and
/// typographic apostrophe.
constexpr std::array<std::string_view, 6> group_marks{" ", "'", "\u00A0", "\u202F", "\u2009", "\u2019"};

bool skip_prefix(std::string_view& rest, std::string_view prefix) {
  if (!rest.starts_with(prefix)) return false;
  rest.remove_prefix(prefix.size());
  return true;
}

std::string_view take_digits(std::string_view& rest) {
  std::size_t count = 0;
  while (count < rest.size() && is_digit(rest[count]))
    ++count;
  const auto digits = rest.substr(0, count);
  rest.remove_prefix(count);
  return digits;
}

/// The thousands separator that `rest` begins with, or nothing.
std::string_view group_mark_at(std::string_view rest, char decimal_mark) {
  if (rest.empty() || rest.front() == decimal_mark) return {};
  if (rest.front() == '.' || rest.front() == ',') return rest.substr(0, 1);
  for (const auto mark : group_marks)
    if (rest.starts_with(mark)) return mark;
  return {};
}

/// Appends the groups of digits that follow the first one.
number_kind append_groups(std::string& out, std::string_view first, std::string_view mark,
                          std::string_view& rest) {
  if (first.empty() || first.size() > 3 || first.front() == '0') return number_kind::none;
  std::size_t groups = 1;
  bool octets = first.size() < 3 || first <= "255";
  std::string_view group;
  while (skip_prefix(rest, mark)) {
    group = take_digits(rest);
    // In India all groups but the last have two digits.
    if (group.size() != 3 && (group.size() != 2 || mark != "," || first.size() == 3))
      return number_kind::none;
    out += group;
    octets = octets && group <= "255";
    ++groups;
  }
  if (group.size() != 3) return number_kind::none;
  return mark == "." && groups == 4 && octets && rest.empty() ? number_kind::address : number_kind::number;
}

bool append_exponent(std::string& out, std::string_view rest) {
  if (!skip_prefix(rest, "e") && !skip_prefix(rest, "E")) return false;
  out += 'e';
  if (skip_prefix(rest, "-"))
    out += '-';
  else
    skip_prefix(rest, "+");
  const auto digits = take_digits(rest);
  out += digits;
  return !digits.empty() && rest.empty();
}

bool fits_64_bits(std::string_view digits, bool negative) {
  const std::string_view most = negative ? "9223372036854775808" : "18446744073709551615";
  return digits.size() < most.size() || (digits.size() == most.size() && digits <= most);
}

/// Leaves a part of the number in `out` if it fails.
number_kind convert_number(std::string& out, std::string_view rest, char decimal_mark) {
  constexpr std::size_t phone_digits_min = 7;
  constexpr std::size_t digits_of_any_double = 300;
  const auto begin = out.size();
  const bool negative = skip_prefix(rest, "-") || skip_prefix(rest, "\u2212");
  const bool plus = !negative && skip_prefix(rest, "+");
  const auto first = take_digits(rest);
  if (first.empty() && !rest.starts_with(decimal_mark)) return number_kind::none;
  if (negative) out += '-';
  const auto whole_begin = out.size();
  const auto significant = first.substr(std::min(first.find_first_not_of('0'), first.size()));
  out += significant.empty() ? "0" : significant;
  auto kind = first.size() > 1 && first.front() == '0' ? number_kind::code : number_kind::number;
  if (const auto mark = group_mark_at(rest, decimal_mark); !mark.empty())
    kind = append_groups(out, first, mark, rest);
  if (kind == number_kind::none) return kind;
  if (rest.empty()) {
    const auto whole = std::string_view{out}.substr(whole_begin);
    const bool is_phone = plus && whole.size() >= phone_digits_min;
    return is_phone || !fits_64_bits(whole, negative) ? number_kind::code : kind;
  }
  if (skip_prefix(rest, {&decimal_mark, 1})) {
    const auto fraction = take_digits(rest);
    if (fraction.empty()) return number_kind::none;
    out += '.';
    out += fraction;
  }
  if (rest.empty() && out.size() - begin < digits_of_any_double) return kind;
  if (!rest.empty() && !append_exponent(out, rest)) return number_kind::none;
  return parse_json_number(std::string_view{out}.substr(begin)) ? kind : number_kind::none;
}

} // namespace

number_kind append_cell_number(std::string& out, std::string_view cell, char decimal_mark) {
  if (cell.empty() || !is_digit(cell.back())) return number_kind::none;
  const auto before = out.size();
  const auto kind = convert_number(out, cell, decimal_mark);
  if (kind == number_kind::none) out.resize(before);
  return kind;
}

std::string_view without_unit(std::string_view cell) {
  constexpr std::array<std::string_view, 10> units{"$",      "%",   "\u20AC", "\u00A3", "\u00A5",
                                                   "\u20B9", "EUR", "USD",    "GBP",    "CHF"};
  for (const auto unit : units) {
    if (cell.starts_with(unit)) return trimmed(cell.substr(unit.size()));
    if (cell.ends_with(unit)) return trimmed(cell.substr(0, cell.size() - unit.size()));
  }
  return cell;
}

} // namespace troupe::importer
