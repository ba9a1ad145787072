#pragma once

// What a string stands for beside its text. Filters, sorting, facets and boosts all ask here, so that they
// agree.

#include "base/json_number.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

/// Returns the number of a numeral, which is a string that consists of a JSON number, such as "9.50". It is
/// never a Unix time. A whole number beyond 64 bits is not equal to the number that it is rounded to:
/// json_number::beyond tells on which side of that it lies.
std::optional<json_number> number_of_string(std::string_view text);
/// Returns whether a JSON number is an integer of 64 bits, or has no more significant digits than programs
/// print of a double. Precondition: parse_json_number() accepts it.
bool keeps_its_digits(std::string_view number);
/// Returns bytes that order the numerals which number_of_string() gives the same number. They are empty for
/// one that keeps_its_digits().
std::string rounded_digits(std::string_view numeral);

/// The Unix time of "infinity" in microseconds; that of "-infinity" is its negation.
inline constexpr std::int64_t infinite_time = 9'200'000'000'000'000'000;

/// Returns the Unix time of a string in microseconds. It reads what parse_rfc3339() does, and also
/// "infinity", "-infinity", "0044-03-15 BC", and years with a sign or with up to 7 digits. Those more than
/// 280,000 years away are all the same time.
std::optional<std::int64_t> time_of_string(std::string_view text);

} // namespace troupe::search
