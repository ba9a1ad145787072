#include "actors/raft/status_report.hpp"
#include "actors/raft/members/voters_models.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

node_role role_of(const raft::status& status, const node_id& id) {
  if (id == status.leader) return node_role::leader;
  auto* m = status.members.find(id);
  return m && !m->voter ? node_role::learner : node_role::follower;
}

node_role own_role(const raft::status& status, const node_id& self) {
  switch (status.role) {
  case raft::role_kind::leader: return node_role::leader;
  case raft::role_kind::follower: return role_of(status, self);
  default: return node_role::candidate;
  }
}

const build_info* build_of(const raft_context& ctx, const node_id& id) {
  if (id == ctx.options.self) return &ctx.options.build;
  auto* peer = ctx.peers.find(id);
  return peer ? &peer->build : nullptr;
}

member_status row_of(const raft_context& ctx, const raft::status& status, const member& m) {
  member_status row{m.id, m.peer_address, m.http_address, role_of(status, m.id), {}, -1, m.voter};
  if (auto* build = build_of(ctx, m.id)) {
    row.version = build->version;
    row.known_level = build->known_level;
  }
  if (const auto* report = ctx.report_of(m.id)) row.usage = report->usage;
  row.read_replica = is_read_replica(m.storage);
  row.etcd_url = ctx.peers.etcd_url_of(m.id);
  if (m.id == ctx.options.self) {
    row.role = own_role(status, m.id);
    row.last_contact_ms = 0;
    row.match = status.durable_index;
  }
  auto f = std::find_if(status.followers.begin(), status.followers.end(),
                        [&](auto& follower) { return follower.id == m.id; });
  if (f == status.followers.end()) return row;
  row.match = f->match;
  row.lost_log = f->lost_log;
  row.last_contact_ms = static_cast<std::int64_t>(f->ticks_since_contact) * ctx.options.tick_ms;
  row.keeps_up = f->keeps_up && !f->snapshot && f->ticks_since_contact < ctx.options.core.election_ticks_min;
  return row;
}

} // namespace

cluster_status make_status(const raft_context& ctx, const disk_space& disk, const disk_stall& stall,
                           const snapshot_schedule& snapshots, const search_services& search) {
  cluster_status out;
  out.self = ctx.options.self;
  out.applied = ctx.facts.applied;
  out.revision = ctx.facts.revision;
  out.compacted = ctx.facts.compacted;
  out.keys = ctx.facts.keys;
  out.log_bytes = ctx.log.bytes;
  out.disk_full = ctx.log.disk_full;
  out.memory_bytes = ctx.facts.logical_bytes;
  out.sealed_bytes = std::min(ctx.facts.sealed_bytes, out.memory_bytes);
  out.memory_quota = ctx.memory.quota();
  out.memory_alarm = ctx.facts.memory_alarm;
  out.version = ctx.options.build.version;
  out.level = ctx.cluster_level();
  out.level_held = ctx.facts.level_held;
  out.snapshot = snapshots.newest().index;
  out.search = search.status();
  out.recovered = ctx.options.recovered;
  out.address_problem = ctx.options.address_problem;
  for (auto& j : ctx.peers.joiners()) {
    out.waiting.push_back({j.id, j.peer_address, j.http_address, node_role::forming, {}, -1, false});
    out.waiting.back().read_replica = is_read_replica(j.storage);
  }
  if (!ctx.core) {
    out.members = ctx.forming.nodes;
    return out;
  }
  auto s = ctx.core->get_status();
  out.cluster = s.members.cluster;
  out.role = own_role(s, ctx.options.self);
  out.leader = s.leader;
  out.term = s.term;
  out.commit = s.commit;
  out.last = s.last_index;
  out.first = s.first_index;
  out.model_problem = describe_other_models(ctx);
  for (auto& m : s.members.members) {
    out.members.push_back(row_of(ctx, s, m));
    out.members.back().disk_full = disk.is_full(m.id);
    // The core knows only how far other members are; a leader keeps up with itself as long as its disk works.
    if (m.id == ctx.options.self) out.members.back().keeps_up = ctx.leads() && !stall.hangs();
  }
  if (const auto* report = ctx.report_of(s.leader); report && !ctx.leads()) out.by_leader = report->as_leader;
  return out;
}

node_report make_node_report(const raft_context& ctx, const disk_stall& stall, const cluster_status& status) {
  node_report out{
      {ctx.log.space, ctx.log.capacity, ctx.log.bytes}, {}, ctx.options.etcd_url, own_models(ctx)};
  ctx.memory.describe(out.usage);
  out.usage.disk_slow = stall.is_slow();
  if (status.role != node_role::leader) return out;
  out.as_leader = leader_view{status.commit, {}};
  for (const auto& m : status.members)
    out.as_leader->members.push_back({m.id, m.match, m.last_contact_ms, m.keeps_up, m.lost_log});
  return out;
}

} // namespace troupe
