#include "search/words/hangul.hpp"

#include "base/utf8.hpp"

#include <array>

namespace troupe::search {

// Syllables are numbered by their initial, vowel and final letter (The Unicode Standard, section 3.12).
std::vector<std::string> hangul_continuations(std::string_view word) {
  constexpr char32_t first_syllable = 0xAC00, first_initial = 0x1100, initials = 19, vowels = 21, finals = 28;
  // Before a vowel, the last consonant of a final becomes the initial of the next syllable.
  static constexpr std::array<char32_t, finals> remaining{0, 0, 0, 1, 0, 4, 4, 0, 0, 8,
                                                          8, 8, 8, 8, 8, 8, 0, 0, 17};
  static constexpr std::array<char32_t, finals> moved{0,  0,  1, 9, 2, 12, 18, 3,  5,  0,  6,  7,  9,  16,
                                                      17, 18, 6, 7, 9, 9,  10, 11, 12, 14, 15, 16, 17, 18};
  constexpr std::size_t letter_bytes = 3;
  std::vector<std::string> out;
  if (word.size() < letter_bytes) return out;
  const auto before = word.substr(0, word.size() - letter_bytes);
  const char32_t last = decode_utf8(word, before.size()).value;
  const auto add = [&](std::string_view front, char32_t first, char32_t count) {
    for (auto c = first; c < first + count; ++c)
      append_utf8(c, out.emplace_back(front));
  };
  const auto add_with_initial = [&](std::string_view front, char32_t initial) {
    add(front, first_syllable + initial * vowels * finals, vowels * finals);
  };
  if (last - first_initial < initials) add_with_initial(before, last - first_initial);
  if (last - first_syllable >= initials * vowels * finals) return out;
  const char32_t ending = (last - first_syllable) % finals;
  if (ending == 0) {
    const char32_t vowel = (last - first_syllable) / finals % vowels;
    const char32_t diphthongs = vowel == 8 || vowel == 13 ? 3
                                : vowel == 18             ? 1
                                                          : 0; // they follow ㅗ, ㅜ and ㅡ
    add(before, last + 1, (1 + diphthongs) * finals - 1);
    return out;
  }
  std::string shorter{before};
  append_utf8(last - ending + remaining[ending], shorter);
  add_with_initial(shorter, moved[ending]);
  for (char32_t longer = ending; longer < finals; ++longer)
    if (remaining[longer] == ending) add(before, last - ending + longer, 1);
  return out;
}

} // namespace troupe::search
