#pragma once

// Writes, erases and verifies the values on disk, and decides what a failure of each means for the node.

#include "actors/storage/snapshotter_context.hpp"

namespace troupe {

/// Precondition of both functions: the node has its values on disk.
class value_upkeep {
public:
  explicit value_upkeep(snapshotter_context& ctx) : ctx_(ctx) {}

  /// Does one step of writing and erasing. A full disk is reported to the Raft actor, and any other error
  /// stops the node. `disk_full` says that the log has found the disk full too.
  void tend(bool disk_full);
  /// Checks about so many further bytes. Damage and all other errors are only logged, and the node goes on
  /// with what it can read.
  void verify_next(std::size_t bytes);

private:
  snapshotter_context& ctx_;
};

} // namespace troupe
