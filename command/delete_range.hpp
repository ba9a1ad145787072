#pragma once

// The ranges that clients ask to delete. Part of feature level 4.

#include "base/result.hpp"
#include "command/operations/delete_range.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe {

/// The range that a client wants to delete: the keys that begin with `prefix`, of those from `start`
/// (inclusive) to `end` (exclusive).
struct range_to_delete {
  std::optional<std::string> prefix{};
  std::optional<std::string> start{};
  std::optional<std::string> end{};
  bool all = false; ///< the range may be without a bound
};

/// errc::invalid_argument if `start` comes after `end`, and unless `all` is set if there is no bound or an
/// empty one: that is what a variable without a value leaves, and it would delete more than was meant.
result<delete_range_operation> deletion_of(range_to_delete range);

/// For people: what a transaction with outcome::range_too_large exceeded.
std::string describe_range_too_large();

} // namespace troupe
