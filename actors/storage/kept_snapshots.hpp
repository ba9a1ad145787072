#pragma once

// The snapshot files of a node: which one is the newest, whether it is damaged, and when the others go.

#include "actors/storage/backup_files.hpp"
#include "actors/storage/snapshotter_context.hpp"
#include "storage/snapshots/snapshot_verifier.hpp"

#include <map>
#include <optional>

namespace troupe {

/// The files that are being read. Each takes disk space while it is open, also after its removal, and keeps
/// its values on disk from being erased.
struct open_snapshots {
  /// These are sent to followers. There are at most storage::snapshots_kept.
  std::map<index_t, storage::snapshot_source> sources;
  backup_files backups;
  std::optional<storage::snapshot_verifier> verified; ///< It reads the newest snapshot.
};

/// Returns whether a failed read shows that a file is damaged or missing, and not that the disk fails.
inline bool is_snapshot_damage(const error& why) {
  return why.code == errc::corrupt || why.code == errc::not_found;
}

class kept_snapshots {
public:
  kept_snapshots(snapshotter_context& ctx, open_snapshots& open, std::optional<storage::snapshot_info> newest)
      : ctx_(ctx), open_(open), newest_(std::move(newest)) {}

  /// Returns the newest snapshot. Returns nothing if there is none, or from when it is found damaged until it
  /// is replaced.
  const std::optional<storage::snapshot_info>& newest() const { return newest_; }
  bool is_newest_damaged() const { return damaged_.has_value(); }

  /// Records a snapshot that was written or installed, as the newest unless a later one is known, and removes
  /// old files. It keeps storage::snapshots_kept of them, but only one with `keep_only_newest` or with values
  /// on disk. `keep_only_newest` also closes the other files that followers and backups are reading.
  void add(const storage::snapshot_info& info, bool keep_only_newest = false);
  /// Closes and removes all snapshots but the newest, or, if the newest is damaged, removes only that one.
  /// Call it when the disk is full.
  void free_space();
  /// Handles a failed read of the snapshot with this index. If the file is damaged or missing, it is closed;
  /// if it is also the newest, the Raft actor is told to have it replaced, since the state in memory is
  /// intact. Any other error stops the node.
  void read_failed(index_t snapshot, const error& why);

private:
  /// Makes `info` the newest snapshot, unless a later one is known. Removes a damaged file that it replaces,
  /// and has the verification start over.
  void set_newest(const storage::snapshot_info& info);
  /// Removes the old files, as add() says. A failure is only logged.
  void remove_older_than(const storage::snapshot_info& info, bool keep_only_newest);
  /// Removes the file of damaged_, which would otherwise count among the snapshots that are kept, in place of
  /// an intact one. A failure is only logged.
  void remove_damaged();

  snapshotter_context& ctx_;
  open_snapshots& open_;
  std::optional<storage::snapshot_info> newest_;
  std::optional<storage::snapshot_info> damaged_; ///< the newest snapshot while it is known to be damaged
};

} // namespace troupe
