#pragma once

// Raises the feature level of the cluster (docs/internals/decisions/0016-feature-levels.md): the leader
// proposes the next level when every member supports it, and the floor without waiting for anybody. Each node
// uses an applied level as soon as its node.id records it.

#include "actors/raft/resources/disk_space.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <optional>

namespace troupe {

class level_upgrade {
public:
  level_upgrade(raft_context& ctx, const disk_space& disk) : ctx_(ctx), disk_(disk) {}

  /// Call when ctx.facts has changed, and about once a second.
  void advance();
  /// The answer to level_in_force: node.id records this level. It is lower than the requested one if the disk
  /// was full.
  void recorded(feature_level level);

private:
  void record_applied_level();
  void raise();
  std::optional<feature_level> known_to_all() const;

  raft_context& ctx_;
  const disk_space& disk_;
  bool recording_ = false; ///< a level_in_force message has no answer yet
  serial_proposer proposer_{ctx_};
};

} // namespace troupe
