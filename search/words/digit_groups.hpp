#pragma once

// Article and phone numbers, whose digits people group as they like: 704.123.58, 7041 2358, 70-41-23-58.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Shorter ones are rather prices and sizes, and longer ones lists.
inline constexpr std::size_t grouped_digits_min = 6;
inline constexpr std::size_t grouped_digits_max = 32;

struct grouped_number {
  std::size_t begin = 0; ///< bytes of the text
  std::size_t end = 0;
  std::string digits;
};

/// The numbers of a text that have several groups. A space may also end a number, so "704.123.58 2" has two.
std::vector<grouped_number> grouped_numbers(std::string_view text);

/// The digits of a text that consists of several groups of them; else empty.
std::string joined_digits(std::string_view text);

} // namespace troupe::search
