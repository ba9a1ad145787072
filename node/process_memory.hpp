#pragma once

// node_memory for this process, as the kernel and the allocator count it.

#include "actors/node_memory.hpp"

#include <memory>

namespace troupe {

/// `limit`: in resident bytes; 0: none. It starts a thread when the memory first gets tight.
std::shared_ptr<node_memory> make_process_memory(std::uint64_t limit);

} // namespace troupe
