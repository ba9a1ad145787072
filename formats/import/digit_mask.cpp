#include "formats/import/digit_mask.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>

namespace troupe::importer {

bool digit_mask::section::is_code() const {
  if (has_other_symbols || places.size() < 2) return false;
  const auto inner = std::accumulate(literals.begin() + 1, literals.end() - 1, std::string{});
  const bool has_unit = literals.front().empty() && inner.empty() && literals.back().starts_with(' ') &&
                        !ascii::trimmed(literals.back()).empty();
  const bool has_cents = (inner == "." || inner == ",") && places == "000" && !literals[1].empty();
  if (has_unit || has_cents) return false;
  const auto divides = [](const std::string& text) { return text.find_first_of("-/)") != std::string::npos; };
  return places.find('0') < places.size() - 1 ||
         std::any_of(literals.begin() + 1, literals.end() - 1, divides);
}

bool digit_mask::section::applies_to(double value) const {
  return relation.empty() || relation.find(value < bound   ? '<'
                                           : value > bound ? '>'
                                                           : '=') != std::string::npos;
}

/// They have a condition, a colour, a locale as in [$-409], or a currency.
void digit_mask::section::read_brackets(std::string_view inside) {
  if (inside.starts_with('$') && !inside.starts_with("$-")) has_other_symbols = true;
  const auto number = inside.find_first_not_of("<=> ");
  if (number == 0 || number == std::string_view::npos) return;
  relation = inside.substr(0, number);
  if (std::from_chars(inside.data() + number, inside.data() + inside.size(), bound).ec != std::errc{})
    has_other_symbols = true;
}

std::optional<digit_mask> digit_mask::of_code(std::string_view code) {
  // The limits of Excel.
  constexpr std::size_t code_bytes_max = 255;
  constexpr std::size_t sections_max = 4;
  if (code.size() > code_bytes_max) return std::nullopt;
  digit_mask mask;
  auto* last = &mask.sections_.emplace_back();
  for (std::size_t at = 0; at < code.size(); ++at) {
    const char c = code[at];
    if (c == ';') {
      // Without conditions, the further sections are for negative numbers, zero and text.
      if (last->relation.empty() || mask.sections_.size() == sections_max) break;
      last = &mask.sections_.emplace_back();
    } else if (c == '0' || c == '#' || c == '?') {
      last->places += c;
      last->literals.emplace_back();
    } else if (c == '"' || c == '[') {
      const auto inside = code.substr(at + 1, code.find(c == '"' ? '"' : ']', at + 1) - at - 1);
      if (c == '"')
        last->literals.back() += inside;
      else
        last->read_brackets(inside);
      at += inside.size() + 1;
    } else if (c == '\\') {
      last->literals.back() += code.substr(++at, 1);
    } else if (c == '_' || c == '*') { // padding with the next character
      for (++at; at + 1 < code.size() && (code[at + 1] & 0xC0) == 0x80;)
        ++at;
    } else if (ascii::is_letter(c) || std::string_view{".,%/@$"}.find(c) != std::string_view::npos) {
      last->has_other_symbols = true;
    } else {
      last->literals.back() += c;
    }
  }
  if (std::ranges::none_of(mask.sections_, &section::is_code)) return std::nullopt;
  return mask;
}

std::optional<std::string> digit_mask::apply(std::string_view digits, double value) const {
  const auto found =
      std::ranges::find_if(sections_, [=](const section& one) { return one.applies_to(value); });
  if (found == sections_.end() || !found->is_code()) return std::nullopt;
  auto text = found->literals.front();
  for (std::size_t i = 0; i < found->places.size(); ++i) {
    // The first place takes all digits that have none.
    const auto taken = digits.size() - std::min(digits.size(), found->places.size() - i - 1);
    text += taken == 0 && found->places[i] == '0' ? "0" : digits.substr(0, taken);
    digits.remove_prefix(taken);
    text += found->literals[i + 1];
  }
  return text;
}

} // namespace troupe::importer
