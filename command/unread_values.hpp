#pragma once

// How storage tells a front end that it has truncated the results of a write, because it could not read their
// values from disk.

#include "command/outcome.hpp"

#include <algorithm>
#include <string_view>

namespace troupe {

inline constexpr std::string_view unread_values_warning =
    "the results are truncated, because the node lacks the memory for their values or cannot read them";

inline void truncate_for_unread_values(command_result& applied) {
  applied.results.clear();
  applied.truncated = true;
  applied.warnings.emplace_back(unread_values_warning);
}

/// Returns false for results that are truncated for another reason, such as the caller's permissions.
inline bool has_unread_values(const command_result& applied) {
  return applied.truncated && std::ranges::count(applied.warnings, unread_values_warning) > 0;
}

} // namespace troupe
