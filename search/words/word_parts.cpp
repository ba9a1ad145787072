#include "search/words/word_parts.hpp"

#include "base/utf8.hpp"
#include "search/words/word_signs.hpp"

#include <algorithm>

namespace troupe::search::part_rule {

namespace {

bool is_hangul_syllable(char32_t c) {
  return c >= 0xAC00 && c <= 0xD7A3;
}

/// Whether the commas of a word that begins with a digit are neither decimal marks nor thousands separators.
bool has_commas_of_list(std::string_view word) {
  const auto first = word.find(',');
  if (first == std::string_view::npos) return false;
  if (word.find(',', first + 1) == std::string_view::npos)
    return word.find('.') < first && word.find('.', first) != std::string_view::npos;
  const auto last = word.substr(word.rfind(',') + 1);
  const auto digits_in = [](std::string_view group) {
    return std::min(group.find_first_not_of("0123456789"), group.size());
  };
  if (first > 3 || digits_in(last) != 3) return true;
  for (auto at = first; at != std::string_view::npos; at = word.find(',', at + 1))
    if (digits_in(word.substr(at + 1)) != 3) return true;
  return false;
}

/// Returns the bytes of the sign that separates two numbers at this place, or 0.
std::size_t sign_between_numbers(std::string_view word, std::size_t at, bool is_list) {
  const char c = word[at];
  const bool is_factor = (c == 'x' || c == 'X') && !word.starts_with("0x");
  const std::size_t size = word.substr(at).starts_with(multiplication_sign) ? multiplication_sign.size()
                           : is_factor || c == ';' || (c == ',' && is_list) ? 1
                                                                            : 0;
  return size > 0 && ascii::is_digit(word[at - 1]) && at + size < word.size() &&
                 ascii::is_digit(word[at + size])
             ? size
             : 0;
}

} // namespace

std::vector<piece> pieces_of(std::string_view word) {
  std::vector<piece> pieces;
  const bool has_numbers = ascii::is_digit(word.front());
  const bool is_list = has_numbers && has_commas_of_list(word);
  std::size_t begin = 0;
  auto before = decode_utf8(word, 0);
  for (std::size_t at = before.size; at < word.size(); at += before.size) {
    const auto c = decode_utf8(word, at);
    const auto sign = has_numbers ? sign_between_numbers(word, at, is_list) : 0;
    const bool changes_script = is_hangul_syllable(c.value)
                                    ? before.value < 0x250
                                    : c.value < 0x250 && is_hangul_syllable(before.value);
    if (sign > 0 || changes_script) {
      pieces.push_back({begin, at});
      begin = at + sign;
    }
    before = c;
  }
  if (!pieces.empty()) pieces.push_back({begin, word.size()});
  return pieces;
}

} // namespace troupe::search::part_rule
