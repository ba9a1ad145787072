#include "actors/raft/requests/refusals.hpp"

#include "command/codec.hpp"
#include "command/memory_text.hpp"

#include <utility>

namespace troupe {

namespace {

std::string why_memory_lacks(const raft_context& ctx) {
  if (ctx.memory.verdict().quota_reached) return "the memory quota is reached";
  const auto [node, usage] = ctx.memory.fullest();
  return "the memory limit leaves no room: " + node.name + " uses " + describe_memory(usage);
}

} // namespace

refusal outcome_unknown() {
  return {refusal_kind::outcome_unknown, 0, "timed out; the write may or may not be applied"};
}

refusal no_leader_known(const raft_context& ctx) {
  std::string why = "no leader is known";
  auto& f = ctx.forming;
  if (!ctx.core && !f.nodes.empty()) {
    why = "the cluster has not formed yet";
    if (!f.missing.empty()) why += ": it is waiting for " + f.missing;
    if (!f.problem.empty()) why += "; " + f.problem;
  }
  if (ctx.is_below_floor() && (ctx.cluster_level() > feature_level_first || ctx.facts.revision))
    why += "; nodes before 0.7.0 do not count, so upgrade all of them";
  if (!ctx.options.address_problem.empty()) why += "; " + ctx.options.address_problem;
  return {refusal_kind::no_leader, 500, why + "; the request was not applied"};
}

refusal read_not_confirmed(const raft_context& ctx) {
  if (!ctx.has_leader()) return no_leader_known(ctx);
  return {refusal_kind::timed_out, 0, "no majority confirmed the leader in time"};
}

refusal not_possible(std::string why) {
  return {refusal_kind::not_possible, 0, std::move(why)};
}

std::optional<refusal> refusal_by_level(const raft_context& ctx, const blob& command) {
  const auto level = ctx.cluster_level();
  if (level_needed(command.view()) <= level) return std::nullopt;
  return not_possible("the cluster is at feature level " + std::to_string(level) +
                      ", which does not support this command; troupe upgrade shows why");
}

refusal floor_not_reached(const raft_context& ctx) {
  const auto needs = "writes need feature level " + std::to_string(ctx.options.build.floor) +
                     ", and the cluster is at " + std::to_string(ctx.cluster_level());
  if (ctx.facts.level_held) return not_possible(needs + " and held there (troupe upgrade --release)");
  if (!ctx.has_leader()) return no_leader_known(ctx);
  return {refusal_kind::not_ready, 1'000, needs + " until the leader has raised it"};
}

refusal refused_for(const raft_context& ctx, resource_limit reached) {
  switch (reached) {
  case resource_limit::disk:
    return {refusal_kind::disk_full, 5'000, "the disk of the leader is full; the request was not applied"};
  case resource_limit::memory:
    return {
        refusal_kind::memory_full, 10'000,
        why_memory_lacks(ctx) + "; the request was not applied. Deletes are still accepted, and free memory" +
            (ctx.options.memory->values ? "" : ". With [storage] values = \"disk\", large values need none")};
  case resource_limit::none: break;
  }
  return overloaded();
}

} // namespace troupe
