#pragma once

// The parts of names that word boundaries leave whole: snake_case, camelCase, report.pdf, example.com. So are
// the numbers of 38,40,42 and 120x170, and a foreign word with a Korean particle: Python을.

#include "base/ascii.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Shorter parts are not searched for.
inline constexpr std::size_t part_letters_min = 2;

namespace part_rule {

enum kind : std::uint8_t { other, digit, upper, lower, underscore, dot };
inline constexpr unsigned kind_bits = 3;
enum class end : std::uint8_t { none, separator, capital };

constexpr kind kind_of(std::size_t c) {
  if (c >= '0' && c <= '9') return digit;
  if (c >= 'A' && c <= 'Z') return upper;
  if (c >= 'a' && c <= 'z') return lower;
  return c == '_' || c == '+' ? underscore : c == '.' ? dot : other;
}

/// Whether a part ends before the character in the middle.
constexpr end end_at(std::size_t before, std::size_t middle, std::size_t after) {
  if (middle == underscore || (middle == dot && (before != digit || after != digit))) return end::separator;
  if (middle == upper && (before == lower || (before == upper && after == lower))) return end::capital;
  return end::none;
}

inline constexpr auto kinds = [] {
  std::array<kind, 256> all{};
  for (std::size_t c = 0; c < all.size(); ++c)
    all[c] = kind_of(c);
  return all;
}();
/// By three kinds, the first in the highest bits.
inline constexpr auto ends = [] {
  constexpr std::size_t n = 1 << kind_bits;
  std::array<end, n * n * n> all{};
  for (std::size_t i = 0; i < all.size(); ++i)
    all[i] = end_at(i / n / n, i / n % n, i % n);
  return all;
}();

struct piece {
  std::size_t begin = 0;
  std::size_t end = 0;
};

/// Whether pieces_of() may find any. These bytes begin the syllables of Korean.
inline bool may_have_pieces(std::string_view word) {
  return (!word.empty() && ascii::is_digit(word.front())) ||
         std::ranges::any_of(word, [](unsigned char c) { return c >= 0xEA && c <= 0xED; });
}
/// Divides a word between the numbers of a list or of a size, and between Korean and Latin script. Returns
/// nothing for a word of one piece.
std::vector<piece> pieces_of(std::string_view word);

/// Parts end at underscores, at dots that are not between digits, and where a capital letter begins a new
/// one.
template <class Use>
void each_part_of_name(std::string_view word, Use use) {
  std::size_t begin = 0;
  const auto end_part = [&](std::size_t end) {
    if (end - begin >= part_letters_min && end - begin < word.size()) use(begin, end);
  };
  // The kinds of three successive characters decide by one lookup: the branches of the rule are hard to
  // predict.
  const auto kind_at = [&](std::size_t i) -> unsigned {
    return i < word.size() ? part_rule::kinds[static_cast<unsigned char>(word[i])] : part_rule::other;
  };
  unsigned three = kind_at(0);
  for (std::size_t i = 0; i < word.size(); ++i) {
    three = (three << part_rule::kind_bits | kind_at(i + 1)) % part_rule::ends.size();
    const auto found = part_rule::ends[three];
    if (found == part_rule::end::none) continue;
    end_part(i);
    begin = found == part_rule::end::separator ? i + 1 : i;
  }
  if (begin < word.size()) end_part(word.size());
  if (word.size() > 4 && (word.ends_with(".NET") || word.ends_with(".Net")))
    use(word.size() - 4, word.size());
}

} // namespace part_rule

/// Calls use(begin, end) for each part of a word; never if it has only one. A part may overlap the one
/// before it.
template <class Use>
void each_part(std::string_view word, Use use) {
  const auto pieces =
      part_rule::may_have_pieces(word) ? part_rule::pieces_of(word) : std::vector<part_rule::piece>{};
  if (pieces.empty()) return part_rule::each_part_of_name(word, use);
  for (const auto& one : pieces) {
    use(one.begin, one.end);
    part_rule::each_part_of_name(
        word.substr(one.begin, one.end - one.begin),
        [&](std::size_t begin, std::size_t end) { use(one.begin + begin, one.begin + end); });
  }
}

} // namespace troupe::search
