#pragma once

// Settings of the memory allocator.

#include <cstdint>

namespace troupe {

/// Starts jemalloc's thread that returns freed memory to the system, within about ten seconds. Otherwise a
/// thread returns memory only while it allocates, and a node keeps what a load or an old state has used.
/// Returns false if the thread could not be started. Does nothing with another allocator.
bool return_freed_memory_in_background();

/// Returns all free pages to the system now, which takes about 0.1 s for each GiB.
void return_freed_memory();

/// The free bytes on pages that hold live objects. 0 with another allocator.
std::uint64_t reusable_bytes();

} // namespace troupe
