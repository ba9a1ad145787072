#pragma once

// Finds a wall time in an archive. Its dates do not only grow, since a leader's clock may have been wrong.
// So the latest date that is not after the time decides, wherever it stands in the log.

#include "backup/object_format.hpp"

namespace troupe::backup {

/// Two clocks may differ by this much without a warning.
inline constexpr std::int64_t usual_skew_ms = 1'000;

struct found_moment {
  index_t committed; ///< the entry with that date; 0: all dates are later
  std::vector<std::string> warnings = {};
};

/// `objects`: of one cluster, as list_archives() sorts them. Reads those in which the time may lie.
result<found_moment> find_moment(const archive_access& from, const std::vector<archived>& objects,
                                 std::int64_t unix_ms);

} // namespace troupe::backup
