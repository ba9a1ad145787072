#pragma once

#include "command/key_value.hpp"
#include "storage/state/work.hpp"

#include <functional>

namespace troupe::storage {

/// Returns whether a read may show this value, and spends the work that it takes to tell.
using value_test = std::function<bool(const key_value&, work_budget&)>;

} // namespace troupe::storage
