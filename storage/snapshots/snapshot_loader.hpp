#pragma once

// Builds a state machine from the chunks of a read view.

#include "base/result.hpp"
#include "storage/snapshots/sparse_chunk.hpp"
#include "storage/state/state_machine.hpp"

#include <memory>
#include <span>
#include <string_view>

namespace troupe::storage {

/// Pass every chunk of one read view to add() in order, then call finish(). The work is proportional to the
/// chunk, so an actor can add one chunk per message. After an error the loader may only be destroyed. Not
/// thread-safe.
class snapshot_loader {
public:
  /// `known`: a state above this feature level is errc::foreign.
  explicit snapshot_loader(const snapshot_meta& meta, feature_level known = feature_level_newest,
                           std::shared_ptr<value_pool> values = {});
  snapshot_loader(snapshot_loader&&) noexcept;
  snapshot_loader& operator=(snapshot_loader&&) noexcept;
  ~snapshot_loader();

  /// errc::corrupt if the bytes are no chunk or contradict the earlier ones. Time and memory are proportional
  /// to the size of the chunk, whatever it contains. `holes`: of a sparse_chunk whose values the pool has.
  result<void> add(std::string_view chunk, std::span<const chunk_hole> holes = {});
  /// errc::corrupt if chunks are missing or belong to a snapshot with another meta.
  result<state_machine> finish();

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::storage
