#pragma once

#include "tests/checkers/history.hpp"
#include "tests/checkers/report.hpp"

namespace troupe::checkers {

/// Turns the items of each answered range into reads of the state before it: a key that it passed over was
/// absent, and `more` means that not all later keys were. Adds to `r` what no state explains: a wrong order,
/// a wrong number of items, or a missed write of its own transaction.
history with_range_reads(history h, report& r);

} // namespace troupe::checkers
