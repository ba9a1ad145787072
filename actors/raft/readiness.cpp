#include "actors/raft/readiness.hpp"

#include "actors/raft/requests/refusals.hpp"

namespace troupe {

namespace {

/// The peer port stays open, so that an operator can release a held level.
bool is_for_clients(const request& r) {
  // The first step of a login reads its user as a member.
  const auto* asked = std::get_if<access_request>(&r.body);
  return r.from.caller != member_caller || r.from.readiness_probe || (asked && !asked->user.empty());
}

} // namespace

std::string why_no_administrator(const raft_context& ctx) {
  std::string waits = "this node serves no clients until the first administrator exists";
  if (!ctx.has_leader()) return waits + "; " + no_leader_known(ctx).detail;
  return ctx.is_below_floor() ? waits + "; " + floor_not_reached(ctx).detail : waits;
}

std::optional<refusal> refuse_until_ready(const raft_context& ctx, const request& r) {
  if (ctx.options.initial_token && !ctx.facts.access.on_since() && is_for_clients(r))
    return refusal{refusal_kind::not_ready, 1'000, why_no_administrator(ctx)};
  if (!r.from.readiness_probe || !ctx.is_below_floor()) return std::nullopt;
  // The probe must not wait for a leader: it would be answered before that one has raised the level.
  if (!ctx.has_leader()) return no_leader_known(ctx);
  return refusal{refusal_kind::not_ready, 1'000, floor_not_reached(ctx).detail};
}

} // namespace troupe
