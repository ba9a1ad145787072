#include "actors/raft/requests/admission.hpp"

#include "actors/raft/readiness.hpp"
#include "actors/raft/requests/refusals.hpp"
#include "command/command_pieces.hpp"

namespace troupe {

namespace {

/// Decodes the command. True also for bytes that are none: nothing is known of them.
bool could_grow(const blob& command) {
  bool grows = false;
  const auto look = [&](const auto& piece) {
    grows = may_grow(piece);
    return !grows;
  };
  return !decode_in_pieces(command.view(), look) || grows;
}

bool lacks_memory_for(const raft_context& ctx, const blob& command) {
  return (ctx.memory_is_full() || ctx.memory.is_too_large(command.size())) && could_grow(command);
}

/// Entries of the leader wait for disk space here, so this node neither applies new writes nor learns what
/// was committed. While none wait it is as good as any other node.
bool is_stuck_on_disk(const raft_context& ctx) {
  if (!ctx.core || !ctx.log.disk_full || ctx.log.room) return false;
  auto s = ctx.core->get_status();
  return s.role != raft::role_kind::leader && s.durable_index < s.last_index;
}

/// Whether the answer depends on the newest committed state. Later pages of a search do not: they show
/// results that were found with the first.
bool needs_newest_state(const request& r) {
  if (std::holds_alternative<write_request>(r.body)) return !r.local.without_leader;
  if (auto* read = std::get_if<read_request>(&r.body)) return read->mode == consistency::linearizable;
  if (auto* backup = std::get_if<backup_request>(&r.body)) return !backup->covers;
  if (std::holds_alternative<watch_request>(r.body)) return true;
  if (std::holds_alternative<renew_leases_request>(r.body)) return true;
  auto* search = std::get_if<search_request>(&r.body);
  return search && search->freshness == consistency::linearizable && !continues_snapshot(*search);
}

/// What a quarantined node still does: it neither depends on its data, nor passes that on.
bool is_for_operators(const request& r) {
  return std::holds_alternative<verify_request>(r.body) || std::holds_alternative<key_hash_request>(r.body) ||
         std::holds_alternative<member_request>(r.body) || std::holds_alternative<transfer_request>(r.body);
}

} // namespace

std::optional<refusal> refuse_at_once(const raft_context& ctx, const disk_stall& stall, const request& r) {
  if (std::holds_alternative<status_request>(r.body)) return refuse_until_ready(ctx, r);
  auto& self = ctx.options.self.name;
  if (auto& waits = ctx.forming.waits; !ctx.core && (ctx.options.join || !waits.empty()))
    return refusal{refusal_kind::not_ready, 1'000,
                   self + " is not a member of a cluster yet; ask a member" +
                       (waits.empty() ? "" : "; " + waits)};
  if (auto why = refuse_until_ready(ctx, r)) return why;
  if (ctx.replica == replica_state::quarantined && !is_for_operators(r))
    return refusal{refusal_kind::not_ready, 1'000,
                   "the data of " + self + " differs from that of the majority; ask another node"};
  if (is_stuck_on_disk(ctx) && needs_newest_state(r))
    return refusal{refusal_kind::not_ready, 1'000,
                   "the disk of " + self + " is full, so it accepts no new writes; ask another node"};
  // Other requests time out here. A watcher would be told again and again that nothing has happened.
  if (std::holds_alternative<watch_request>(r.body) && stall.hangs())
    return refusal{refusal_kind::not_ready, 1'000, "the disk of " + self + " is stalled; ask another node"};
  auto* write = std::get_if<write_request>(&r.body);
  if (write && lacks_memory_for(ctx, write->command)) return refused_for(ctx, resource_limit::memory);
  return std::nullopt;
}

std::optional<refusal> refuse_watches(const raft_context& ctx, const disk_stall& stall) {
  if (auto why = refuse_at_once(ctx, stall, request{0, 0, watch_request{}})) return why;
  if (!ctx.has_leader()) return no_leader_known(ctx);
  return std::nullopt;
}

resource_limit limit_for(const raft_context& ctx, const blob& command) {
  if (ctx.log.disk_full && (!ctx.log.room || could_grow(command))) return resource_limit::disk;
  return lacks_memory_for(ctx, command) ? resource_limit::memory : resource_limit::none;
}

} // namespace troupe
