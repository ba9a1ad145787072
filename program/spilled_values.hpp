#pragma once

#include "base/value_pool.hpp"

namespace troupe {

/// For a program that loads a whole state. Values beyond a third of the memory go to a temporary directory.
/// If that fails it prints a warning, and they stay in memory.
std::shared_ptr<value_pool> spilled_values();

} // namespace troupe
