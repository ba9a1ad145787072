#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace troupe {

/// Of each operand and of the sum, written without an exponent. Every double fits.
inline constexpr std::size_t decimal_sum_digits_max = 1'000;

/// Adds two JSON numbers exactly, which is an apply rule. The sum has no exponent, and as many decimal places
/// as the operand with more: 1.50 and 1e1 make 11.50. Returns nothing if an operand is no JSON number, and
/// beyond decimal_sum_digits_max.
std::optional<std::string> decimal_sum(std::string_view left, std::string_view right);

} // namespace troupe
