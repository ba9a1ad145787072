#pragma once

// Article and phone numbers, whose digits people group as they like: 704.123.58, 7041 2358, 70-41-23-58.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// The bounds on the digits of such a number. Shorter ones are more likely prices or sizes, and longer ones
/// lists.
inline constexpr std::size_t grouped_digits_min = 6;
inline constexpr std::size_t grouped_digits_max = 32;

struct grouped_number {
  std::size_t begin = 0; ///< `begin` and `end` are byte offsets in the text
  std::size_t end = 0;
  std::string digits; ///< without the separators
};

/// Returns the numbers in a text that have several groups, and a count of digits within those bounds, in the
/// order of their beginnings. Groups are separated by one mark such as . , - /, by one space, or more loosely
/// as in "(202) 555" and "030 / 123". A run counts as a whole, and so does each piece between its widest
/// gaps: "704.123.58 2" yields 704123582 and 70412358, but "7041 2358 2" only 704123582. After a plus sign,
/// it also counts without its first group, which is the code of a country.
std::vector<grouped_number> grouped_numbers(std::string_view text);

/// Returns the digits of a text that consists only of several such groups of digits, however many digits they
/// are. Returns an empty text otherwise.
std::string joined_digits(std::string_view text);

} // namespace troupe::search
