#include "actors/raft/readiness.hpp"

#include "actors/raft/first_administrator.hpp"
#include "actors/raft/requests/refusals.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// The peer port stays open, so that an operator can release a held level.
bool is_for_clients(const request& r) {
  // The first step of a login reads its user as a member.
  const auto* asked = std::get_if<access_request>(&r.body);
  return r.from.caller != member_caller || r.from.readiness_probe || (asked && !asked->user.empty());
}

std::string absent_members(const raft_context& ctx) {
  std::string names;
  for (const auto& m : ctx.core->members().members)
    if (m.id != ctx.options.self && !ctx.peers.is_connected(m))
      names += (names.empty() ? "; not connected: " : ", ") + m.id.name;
  return names;
}

std::string level_not_reached(const raft_context& ctx, feature_level level) {
  const auto needs = "feature level " + std::to_string(level) + ", and the cluster is at " +
                     std::to_string(ctx.cluster_level());
  if (ctx.facts.level_held) return needs + " and held there (troupe upgrade --release)";
  return needs + " until all members are connected and support a later one" + absent_members(ctx);
}

} // namespace

bool level_is_kept_below(const raft_context& ctx, feature_level level) {
  if (ctx.facts.level_held || ctx.options.build.known_level < level) return true;
  return std::ranges::any_of(ctx.core->members().members, [&](const member& m) {
    if (m.id == ctx.options.self) return false;
    if (const auto* peer = ctx.peers.find(m.id)) return peer->build.known_level < level;
    // The level rises at once to the newest that all members know. If it rose only this far, one was older.
    return ctx.cluster_level() > feature_level_first;
  });
}

std::string why_no_administrator(const raft_context& ctx) {
  std::string waits = "this node serves no clients until the first administrator exists";
  if (!ctx.has_leader()) return waits + "; " + no_leader_known(ctx).detail;
  if (ctx.cluster_level() >= first_administrator::level) return waits;
  return waits + ", which needs " + level_not_reached(ctx, first_administrator::level);
}

std::optional<refusal> refuse_until_ready(const raft_context& ctx, const request& r) {
  if (ctx.options.initial_token && !ctx.facts.access.on_since() && is_for_clients(r))
    return refusal{refusal_kind::not_ready, 1'000, why_no_administrator(ctx)};
  if (!r.from.readiness_probe || ctx.cluster_level() >= ready_level) return std::nullopt;
  // The probe must not wait for a leader: it would be answered before that one has raised the level.
  if (!ctx.has_leader()) return no_leader_known(ctx);
  if (level_is_kept_below(ctx, ready_level)) return std::nullopt;
  return refusal{refusal_kind::not_ready, 1'000,
                 "counters and TTLs need " + level_not_reached(ctx, ready_level)};
}

} // namespace troupe
