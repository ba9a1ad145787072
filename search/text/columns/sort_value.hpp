#pragma once

// What a document is ordered by, for one sort key. Values of different indexes can be compared.

#include "base/json_number.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

struct sort_value {
  enum class kind : std::uint8_t { number, boolean, string, none };

  kind tag = kind::none;
  json_number number = {}; ///< a number, or a boolean's 0 or 1
  std::string text = {};   ///< from sortable_text() or collation::key_of(); of a number: rounded_digits()

  /// Compares in ascending order.
  friend auto operator<=>(const sort_value&, const sort_value&) = default; // NOLINT(modernize-use-nullptr)
};

/// Returns `less` if `a` comes first. In either direction numbers come first, then booleans, strings, and
/// documents without a value.
std::partial_ordering compare(const sort_value& a, const sort_value& b, bool descending);

/// Returns the bytes by which a string is ordered without a collation: its own, except that a time
/// becomes its date in UTC followed by the time of day in binary. The result may
/// point into `scratch`.
std::string_view sortable_text(std::string_view text, std::string& scratch);
/// Returns the sort value of a string, with its sortable_text().
sort_value value_of_string(std::string_view text);
/// Returns the Unix time in microseconds of a value that value_of_string() has made of a time.
std::optional<std::int64_t> time_in(const sort_value& value);

} // namespace troupe::search
