#pragma once

// Finds the memory that this process may use: the machine's, or less when a control group limits it, as in a
// container or a service with MemoryMax=.

#include "config/config.hpp"
#include "config/load.hpp"

namespace troupe {

/// `physical` is the machine's memory in bytes; 0: unknown. `read` returns the contents of a file; it is
/// called for /proc/self/cgroup and the limit files of control groups, versions 1 and 2.
config::available_memory find_memory(std::uint64_t physical, const config::file_reader& read);

/// find_memory() for this process.
config::available_memory memory_of_process();

} // namespace troupe
