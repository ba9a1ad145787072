#pragma once

// Settings of the memory allocator.

namespace troupe {

/// Starts jemalloc's thread that returns freed memory to the system, within about ten seconds. Otherwise a
/// thread returns memory only while it allocates, and a node keeps what a load or an old state has used.
/// Returns false if the thread could not be started. Does nothing with another allocator.
bool return_freed_memory_in_background();

} // namespace troupe
