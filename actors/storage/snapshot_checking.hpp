#pragma once

// Verifies the newest snapshot in the background, in an endless round.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_checking {
public:
  snapshot_checking(snapshotter_context& ctx, kept_snapshots& kept, open_snapshots& open)
      : ctx_(ctx), kept_(kept), verified_(open.verified) {}

  /// Reads about so many further bytes of the newest snapshot, if there is one, and has it replaced if they
  /// are damaged or the file is missing. An `io_error` stops the node, and any other error is only logged.
  void verify_next(std::size_t bytes);

private:
  /// Verifies the next bytes. Opens the file if it is not open, and closes it at its end, so that the next
  /// call starts over. Precondition: there is a newest snapshot.
  result<void> read_on(std::size_t bytes);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  std::optional<storage::snapshot_verifier>& verified_;
};

} // namespace troupe
