#pragma once

// Finds the cores that this process may use: those that it may run on, or fewer when a control group limits
// its CPU time, as in a container or a service with CPUQuota=.

#include "config/load.hpp"

namespace troupe {

/// At least 1; a limit of 1.5 cores gives 2. `read` as for control_groups().
unsigned find_cores(unsigned allowed, const config::file_reader& read);

/// find_cores() for this process.
unsigned cores_of_process();

} // namespace troupe
