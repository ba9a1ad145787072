#pragma once

// Which messages the actors on the path of a read or search may handle on the front end's thread.

#include "node/borrowing_actor.hpp"

namespace troupe {

light_messages light_for_raft();
// These two are only for a node that keeps its values in memory, because reading the disk blocks.
light_messages light_for_storage();
light_messages light_for_indexer();

} // namespace troupe
