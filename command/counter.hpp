#pragma once

// Atomic counters: an operation of a transaction that adds to the number in a value. The sum is computed when
// the entry is applied, so concurrent increments never lose one. Part of feature level 3.

#include "command/operations/increment.hpp"

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace troupe {

/// The number in a value: a whole number of 64 bits, written as std::to_string writes it. Nothing for any
/// other text, also with blanks, a plus sign or leading zeros, since an increment would not keep those.
inline std::optional<std::int64_t> counter_number(std::string_view value) {
  std::int64_t number = 0;
  const auto* end = value.data() + value.size();
  const auto read = std::from_chars(value.data(), end, number);
  if (read.ec != std::errc{} || read.ptr != end) return std::nullopt;
  const auto digits = value.substr(value.starts_with('-') ? 1 : 0);
  // "007" and "-0" would come back as other text.
  if (digits.starts_with('0') && value != "0") return std::nullopt;
  return number;
}

/// The sum; nothing when it does not fit 64 bits.
inline std::optional<std::int64_t> add_to_counter(std::int64_t number, std::int64_t by) {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(number, by, &sum)) return std::nullopt;
  return sum;
}

} // namespace troupe
