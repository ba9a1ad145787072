#include "actors/raft/members/read_replicas.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// A change that the core refuses is tried again with the next call.
bool change_read_replica(raft_context& ctx, const member& who, const raft::membership_change& change,
                         std::string_view what) {
  if (ctx.core->change_membership(change, ctx.now_ms) != raft::change_refusal::none) return false;
  spdlog::info("members: the read replica {} at {} {}", who.id.name, who.peer_address, what);
  ctx.schedule_ready();
  return true;
}

bool update_read_replica(raft_context& ctx, const member& m, std::uint64_t silent_ticks) {
  if (std::cmp_greater(silent_ticks, ctx.options.read_replica_absence_ms / ctx.options.tick_ms))
    return change_read_replica(ctx, m, raft::remove_member{m.id}, "is removed after a long absence");
  if (ctx.peers.is_connected(m)) {
    const auto& now = *ctx.peers.identity_of(m.id);
    return (now.peer_address != m.peer_address || now.http_address != m.http_address) &&
           change_read_replica(ctx, m, raft::move_member{m.id, now.peer_address, now.http_address},
                               "has moved");
  }
  const auto succeeds_it = [&](const member& joiner) {
    return joiner.storage != m.storage && (joiner.id == m.id || joiner.peer_address == m.peer_address);
  };
  return std::ranges::any_of(ctx.peers.joiners(), succeeds_it) &&
         change_read_replica(ctx, m, raft::remove_member{m.id}, "makes way for an empty data directory");
}

} // namespace

void maintain_read_replicas(raft_context& ctx) {
  if (!ctx.leads() || ctx.is_below_floor()) return;
  const auto now = ctx.core->get_status();
  for (const auto& follower : now.followers)
    if (const auto& m = *now.members.find(follower.id); is_read_replica(m.storage))
      if (update_read_replica(ctx, m, follower.ticks_since_contact)) return;
  // Nodes that wait for `troupe member add` get the last places.
  const auto others =
      std::ranges::count_if(ctx.peers.joiners(), std::not_fn(is_read_replica), &member::storage);
  if (!ctx.options.allows_read_replicas ||
      std::cmp_greater_equal(std::ssize(now.members.members) + others, raft::members_max))
    return;
  for (const auto& joiner : ctx.peers.joiners())
    if (is_read_replica(joiner.storage))
      if (change_read_replica(ctx, joiner, raft::add_learner{joiner}, "is added")) return;
}

} // namespace troupe
