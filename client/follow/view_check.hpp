#pragma once

// Finds the usual ways in which the records of a view would go stale without a word. It cannot prove that the
// joins are right.

#include "client/follow/source.hpp"

namespace troupe::follow {

/// Refuses a view whose rows change in ways that its joins do not tell. `used` is from catalog::read_by().
result<void> check_view(connection& db, const source& view, const std::vector<catalog::relation>& used);

} // namespace troupe::follow
