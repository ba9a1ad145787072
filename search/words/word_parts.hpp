#pragma once

// The parts of names that word boundaries leave whole: snake_case, camelCase, report.pdf, example.com.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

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
  return c == '_' ? underscore : c == '.' ? dot : other;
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

} // namespace part_rule

/// Calls use(begin, end) for each part of an ASCII word, in order; never if it has only one. Parts end at
/// underscores, at dots that are not between digits, and where a capital letter begins a new one.
template <class Use>
void each_part(std::string_view word, Use use) {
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
}

} // namespace troupe::search
