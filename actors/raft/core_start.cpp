#include "actors/raft/core_start.hpp"

#include "base/assert.hpp"
#include "raft/bootstrap.hpp"

#include <utility>

namespace troupe {

namespace {

storage_id storage_of(const membership& members, const node_id& id) {
  auto* m = members.find(id);
  return m ? m->storage : storage_id{};
}

} // namespace

void core_start::begin(raft::recovered found) {
  ctx_.core.emplace(ctx_.options.core, ctx_.options.self, found, ctx_.options.seed);
  found = {}; // the entries that were read from the log, up to tail_bytes_max
  ctx_.core->set_reluctant(ctx_.replica == replica_state::quarantined);
  ctx_.replay.committed = ctx_.core->commit();
  // Only a single voter is a candidate at once.
  const bool alone = ctx_.core->role() == raft::role_kind::candidate;
  ctx_.replay.expected = alone ? ctx_.core->last_index() : ctx_.core->commit();
  // An empty batch tells the WAL writer which actor to report its health to, before there is anything to
  // write.
  ctx_.out.send(raft::persist_batch{});
  ctx_.schedule_ready();
}

void core_start::formed(const cluster_formed& f) {
  ctx_.formed = true;
  if (ctx_.options.cluster) ctx_.options.cluster->set(f.members.cluster);
  ctx_.peers.set_self(f.self);
  if (ctx_.core || founding_) return;
  if (f.joined) {
    raft::recovered nothing;
    nothing.storage = storage_of(f.members, ctx_.options.self);
    return begin(std::move(nothing));
  }
  founding_ = f.members;
  raft::persist_batch first;
  first.number = 1;
  first.state = raft::first_hard_state();
  first.entries.push_back(raft::first_entry(f.members));
  ctx_.out.send(std::move(first));
}

void core_start::first_entry_persisted(const persisted_notice& p) {
  if (p.number == 0) return; // only the hard state is durable so far
  TROUPE_ASSERT(founding_, "nothing else is written before the core begins");
  ctx_.out.send(log_started{});
}

void core_start::first_entry_recorded() {
  auto members = std::exchange(founding_, std::nullopt).value();
  auto first = raft::first_entry(members);
  raft::recovered found;
  found.state = raft::first_hard_state();
  found.terms.push_back({first.index, first.term});
  found.last_index = first.index;
  found.storage = storage_of(members, ctx_.options.self);
  found.memberships.push_back({first.index, std::move(members)});
  found.tail.push_back(std::move(first));
  found.may_have_promised = false;
  begin(std::move(found));
}

} // namespace troupe
