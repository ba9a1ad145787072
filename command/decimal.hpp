#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe {

/// A decimal number with all its digits. Comparing two is an apply rule, so it rounds nothing.
class decimal {
public:
  static constexpr std::size_t bytes_max = 1'024;

  /// Reads a number as JSON writes it, also with a plus sign, leading zeros, or white space around it.
  /// Returns nothing for other texts, for those of more than bytes_max, and for an exponent beyond 32 bits.
  static std::optional<decimal> read(std::string_view text);

  std::strong_ordering compare_to(const decimal& other) const;

private:
  // The number is sign * 0.digits * 10^exponent.
  int sign_ = 0;
  std::int64_t exponent_ = 0;
  std::string digits_; ///< without zeros at either end
};

} // namespace troupe
