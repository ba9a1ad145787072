#include "actors/raft/members/level_upgrade.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

void level_upgrade::advance() {
  record_applied_level();
  if (ctx_.facts.level < ctx_.options.build.known_level && proposer_.is_ready()) raise();
}

/// Records an applied level in node.id before this node uses it, so that a build that does not support the
/// level refuses the folder.
void level_upgrade::record_applied_level() {
  if (ctx_.facts.level <= ctx_.level || !ctx_.formed || std::exchange(recording_, true)) return;
  ctx_.out.send(level_in_force{ctx_.facts.level});
}

void level_upgrade::recorded(feature_level level) {
  recording_ = false;
  if (level <= ctx_.level) return; // the next advance() tries again
  ctx_.level = level;
  spdlog::info("upgrade: feature level {} is in force", level);
}

/// The newest feature level that all members but read replicas support. None if a member is not connected,
/// because it may return with an older version, or if its disk is full, because it could not record the
/// level.
std::optional<feature_level> level_upgrade::known_to_all() const {
  auto level = ctx_.options.build.known_level;
  for (auto& m : ctx_.core->members().members) {
    if (is_read_replica(m.storage)) continue;
    if (disk_.is_full(m.id)) return std::nullopt;
    if (m.id == ctx_.options.self) continue;
    auto* peer = ctx_.peers.find(m.id);
    if (!peer || !ctx_.peers.is_connected(m)) return std::nullopt;
    level = std::min(level, peer->build.known_level);
  }
  return level;
}

void level_upgrade::raise() {
  // Entries that earlier leaders committed may hold the level, so apply them first.
  if (ctx_.facts.level_held || ctx_.facts.applied < ctx_.leader_since) return;
  // A member that does not know the floor cannot take part anyway.
  const auto next = known_to_all().value_or(ctx_.options.build.floor);
  if (next <= ctx_.facts.level) return;
  command c;
  c.body = raise_feature_level{next};
  if (!proposer_.propose(c)) return;
  spdlog::info("upgrade: raising the feature level from {} to {}", ctx_.facts.level, next);
}

} // namespace troupe
