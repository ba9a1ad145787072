#pragma once

// A follower loads the leader's snapshot beside its own state, and serves stale reads meanwhile. If two
// states do not fit its memory limit, its own state and the search indexes go first.

#include "actors/node_memory.hpp"

#include <chrono>
#include <thread>

namespace troupe {

/// Returns whether the state of a snapshot file of this size fits into memory beside all that is there. May
/// block, as node_memory::fits() does.
inline bool has_room_for_snapshot(node_memory& memory, std::uint64_t file_bytes) {
  constexpr unsigned state_bytes_per_file_byte = 4; // with the smallest keys and values
  return memory.fits(file_bytes * state_bytes_per_file_byte);
}

/// Blocks until the snapshot fits, or the indexer has given up all its memory, but for at most about 30
/// seconds. So the snapshot may still not fit afterwards. The caller sets node_memory::snapshot_needs_room
/// first, which the indexer sees with its next tick.
inline void wait_for_room(node_memory& memory, std::uint64_t file_bytes) {
  constexpr std::chrono::milliseconds step{50};
  constexpr std::chrono::seconds patience{30};
  for (auto steps = patience / step; steps > 0; --steps) {
    const bool indexes_are_gone =
        memory.indexed == UINT64_MAX && memory.text_index_bytes == 0 && memory.vector_index_bytes == 0;
    if (has_room_for_snapshot(memory, file_bytes) || indexes_are_gone) return;
    std::this_thread::sleep_for(step);
  }
}

} // namespace troupe
