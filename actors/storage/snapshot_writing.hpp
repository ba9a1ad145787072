#pragma once

// Writes a snapshot of this node's state. It asks `storage` for one chunk at a time, so the snapshotter
// handles other messages in between.

#include "actors/storage/kept_snapshots.hpp"

namespace troupe {

class snapshot_writing {
public:
  snapshot_writing(snapshotter_context& ctx, kept_snapshots& kept) : ctx_(ctx), kept_(kept) {}

  /// Does nothing while a snapshot is being written, whose report then answers this trigger too.
  void begin(const snapshot_trigger& asked);

  // The answers of `storage`.
  void view_opened(const read_view_opened& opened);
  void chunk_arrived(read_view_chunk& chunk);
  void storage_failed(const std::string& why);

private:
  struct unfinished {
    snapshot_trigger asked;
    std::uint64_t read_view = 0;
    std::optional<storage::snapshot_writer> writer = {};
  };

  result<void> append(storage::sparse_chunk chunk);
  void finish();
  void close_view();
  void give_up(std::string why, bool disk_full = false);
  void write_failed(const error& why);

  snapshotter_context& ctx_;
  kept_snapshots& kept_;
  std::optional<unfinished> current_;
};

} // namespace troupe
