#include "search/words/word_signs.hpp"

namespace troupe::search {

void add_signs(std::string_view text, std::size_t from, word_range& word) {
  const auto own = text.substr(word.begin, word.end - word.begin);
  const auto is_letter_at = [&](std::size_t at) { return at < text.size() && ascii::is_letter(text[at]); };
  const auto is_digit_at = [&](std::size_t at) { return at < text.size() && ascii::is_digit(text[at]); };
  if (word.begin > from && text[word.begin - 1] == '.' && ascii::equal_ignoring_case(own, "net") &&
      (word.begin == 1 || text[word.begin - 2] != '.'))
    --word.begin;
  const auto rest = text.substr(word.end);
  if (word.ascii && is_letter_at(word.end - 1)) {
    // In a+b and a#1 the sign stands between two words.
    if (rest.starts_with("++") && !is_letter_at(word.end + 2))
      word.end += 2;
    else if (own.size() == 1 && (rest.starts_with('+') || rest.starts_with('#')) &&
             !is_letter_at(word.end + 1) && !is_digit_at(word.end + 1))
      ++word.end;
  }
  for (word_range factor; is_digit_at(word.end - 1) &&
                          text.substr(word.end).starts_with(multiplication_sign) &&
                          is_digit_at(word.end + multiplication_sign.size()) &&
                          find_word(text, word.end + multiplication_sign.size(), factor);)
    word = {word.begin, factor.end, false};
}

} // namespace troupe::search
