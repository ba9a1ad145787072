#include "actors/raft/raft_driver.hpp"

#include "actors/audit.hpp"
#include "actors/raft/requests/admission.hpp"
#include "actors/raft/status_report.hpp"

#include <utility>
#include <variant>

namespace troupe {

namespace {

/// How often deadlines, and requests that wait for a leader, are checked: with each tick, unless the ticks
/// are shorter than usual.
constexpr std::int64_t sweep_period_ms = 40;
constexpr std::int64_t maintenance_period_ms = 1'000;

/// Responses count towards majorities; everything else may come from any node of the cluster.
bool is_response(const raft::message& m) {
  return std::holds_alternative<raft::pre_vote_response>(m) ||
         std::holds_alternative<raft::vote_response>(m) || std::holds_alternative<raft::append_response>(m) ||
         std::holds_alternative<raft::install_snapshot_response>(m);
}

/// Hands a request to the part that answers it.
struct request_dispatch {
  raft_driver& to;
  const request& r;
  const answer_sink_actor& caller;

  void operator()(const write_request& write) const {
    if (to.reads.accept_read_only(r, write, caller)) return;
    if (write.embed)
      to.search.embed(r, caller);
    else
      to.writes.accept(r, write, caller);
  }
  void operator()(const read_request& read) const {
    if (!to.leases.accept(r, read, caller)) to.reads.accept(r, read, caller);
  }
  void operator()(const search_request& what) const {
    if (to.search.accepts_search(r, caller)) to.reads.accept(r, what, caller);
  }
  void operator()(const collections_request& what) const {
    if (to.search.accepts_listing(r, caller)) to.reads.accept(r, what, caller);
  }
  void operator()(const status_request&) const { to.ctx.answers.add(caller, answer{r.id, to.status()}); }
  void operator()(const transfer_request& transfer) const { to.transfers.accept(r, transfer, caller); }
  void operator()(const member_request& change) const {
    audit("by={} asks to {} the member {}", to.ctx.facts.access.name_of(r.from.caller),
          to_string(change.action), change.id.name);
    to.members.accept(r, change, caller);
  }
  void operator()(const access_request& asked) const {
    auto listing = to.ctx.facts.access.list(asked, r.from.caller);
    listing.revision = to.ctx.facts.revision;
    to.ctx.answers.add(caller, answer{r.id, std::move(listing)});
  }
  void operator()(const renew_leases_request& renewal) const { to.expiry.accept(r, renewal, caller); }
  void operator()(const watch_request& watch) const { to.reads.accept(r, watch, caller); }
  void operator()(const backup_request& backup) const {
    if (backup.covers)
      to.snapshots.accept(r, backup, caller);
    else
      to.reads.accept_backup(r, caller);
  }
  void operator()(const snapshot_now_request&) const { to.snapshots.accept(r, caller); }
  void operator()(const verify_request&) const { to.replicas.accept(r, caller); }
  void operator()(const key_hash_request& asked) const {
    to.ctx.out.send(hash_keys{caller, r.id, asked.revision});
  }
  void operator()(const restore_notice& notice) const {
    constexpr auto shown = restore_notice::text_bytes_max;
    audit("by={} begins to restore revision {} of {}{}{}", to.ctx.facts.access.name_of(r.from.caller),
          notice.revision.value, quoted_key(notice.source, shown),
          notice.prefix.empty() ? "" : " with the prefix " + quoted_key(notice.prefix, shown),
          notice.replaces ? ", replacing keys" : "");
    to.ctx.answers.add(caller, answer{r.id, query_result{}});
  }
};

/// Hands a message of a peer to the part that it is for. Precondition: there is a core.
struct peer_dispatch {
  raft_driver& to;
  const peer_input& in;

  void operator()(raft::message& consensus) const {
    if (!is_response(consensus) || to.ctx.peers.may_vote(in, to.ctx.core->members()))
      to.ctx.core->step(in.from, std::move(consensus));
  }
  void operator()(forward_proposals& proposals) const { propose_forwarded(to.ctx, in.from, proposals); }
  void operator()(const forward_refusal& refused) const { to.writes.forward_refused(refused); }
  void operator()(const forward_transfer& transfer) const {
    to.transfers.accept_forwarded(in.from, transfer);
  }
  void operator()(const forward_member& change) const { to.members.accept_forwarded(in.from, change); }
  void operator()(const member_answer& answered) const { to.members.leader_answered(answered); }
  void operator()(const forward_renewal& renewal) const { to.expiry.accept_forwarded(in.from, renewal); }
  void operator()(const renewal_counted& counted) const { to.expiry.leader_answered(counted); }
  void operator()(const lease_times_request& asked) const { to.leases.accept_forwarded(in.from, asked); }
  void operator()(lease_times_answer& times) const { to.leases.leader_answered(times); }
  void operator()(const backup_progress& progress) const { to.backups.peer_reported(in.from, progress); }
  void operator()(const forward_verify&) const { to.replicas.accept_forwarded(); }
  void operator()(const hash_order& order) const { to.replicas.ordered(in.from, order); }
  void operator()(const hash_answer& hashed) const { to.replicas.peer_hashed(in.from, hashed); }
  void operator()(const comparison_done& done) const { to.replicas.finished(done); }
  void operator()(const replica_report& report) const { to.replicas.peer_reported(in.from, report); }
  void operator()(const peer_health& health) const {
    to.memory.peer_reported(in.from, health);
    to.disk.peer_reported(in.from, health.disk_full);
    if (health.report) to.ctx.peers.reported(in.from, *health.report, to.ctx.now_ms);
  }
};

} // namespace

raft_driver::raft_driver(raft_options options, raft_outbox& out, raft_start found)
    : ctx(std::move(options), out, found), snapshots(ctx, found) {
  // From the start, because a request may still wait for a leader when the node finds that it joins.
  if (!found.recovered && (ctx.options.join || ctx.options.form_or_join)) gate.joins();
  if (found.recovered) start.begin(std::move(*found.recovered));
}

void raft_driver::accept_requests(request_batch& batch, const answer_sink_actor& caller) {
  for (auto& r : batch.requests) {
    if (auto why = refuse_at_once(ctx, stall, r))
      ctx.answers.refuse(caller, r.id, std::move(*why));
    else if (gate.admit(r, caller))
      accept(r, caller);
  }
  submit_accepted();
}

void raft_driver::submit_accepted() {
  writes.submit_accepted();
  reads.submit();
}

void raft_driver::accept(const request& r, const answer_sink_actor& caller) {
  std::visit(request_dispatch{*this, r, caller}, r.body);
}

void raft_driver::peer_changed(const peer_state& p) {
  bool is_leader = ctx.core && ctx.core->leader() == p.peer;
  if (p.up) {
    bool is_other_process = ctx.peers.connect(p);
    if (is_other_process && ctx.core) ctx.core->restarted(p.peer);
    disk.peer_connected(*ctx.peers.find(p.peer));
    replicas.peer_connected(p.peer);
    if (is_leader) writes.submit_waiting();
    return;
  }
  ctx.peers.disconnect(p.peer, !ctx.core || ctx.core->members().find(p.peer));
  disk.peer_lost(p.peer);
  ctx.memory.peer_lost(p.peer);
  if (is_leader) {
    writes.leader_lost();
    expiry.leader_lost();
  }
  members.peer_lost(p.peer);
  replicas.peer_lost(p.peer);
  if (ctx.core) ctx.core->unreachable(p.peer);
}

void raft_driver::received(peer_input& in) {
  // Before the log has begun nothing may be answered; the sender repeats its messages.
  if (!ctx.core) return;
  for (auto& m : in.messages)
    std::visit(peer_dispatch{*this, in}, m);
}

void raft_driver::persisted(const persisted_notice& p) {
  if (ctx.core)
    ctx.core->persisted(p.number, p.state_number);
  else
    start.first_entry_persisted(p);
}

void raft_driver::applied(applied_notice& notice) {
  ctx.facts = notice.facts;
  ctx.core->applied(notice.done);
  search.report_leadership();
  memory.applied();
  expiry.leases_changed(notice.leases);
  expiry.advance();
  // Here and not only in maintain(): a node that is killed again and again may run for less than a second.
  upgrade.advance();
  writes.applied(notice.results);
}

void raft_driver::time_passed(std::int64_t now_ms) {
  ctx.now_ms = now_ms;
  commits_.tick();
  ctx.memory.time_passed();
  if (ctx.core) {
    ctx.core->tick(now_ms);
    expiry.time_passed();
    committed.time_passed();
    without_leader.time_passed();
  }
  if (now_ms >= next_sweep_ms_) {
    next_sweep_ms_ = now_ms + sweep_period_ms;
    submit_waiting();
    gate.refuse_overdue();
    writes.refuse_overdue();
    reads.refuse_overdue();
    reads.end_watches(refuse_watches(ctx, stall));
    leases.ask_again_and_refuse_overdue();
    first_admin.advance();
    expiry.submit_waiting_and_refuse_overdue();
    snapshots.refuse_overdue();
    transfers.refuse_overdue();
    members.advance_and_refuse_overdue();
    replicas.advance_and_refuse_overdue();
    backups.advance();
    ctx.denials.time_passed(now_ms);
    if (ctx.core) stall.time_entries();
  }
  if (now_ms >= next_maintenance_ms_) {
    next_maintenance_ms_ = now_ms + maintenance_period_ms;
    ctx.memory.measure();
    const auto now = status();
    ctx.own_report = make_node_report(ctx, stall, now);
    ctx.options.report({now, ctx.facts, ctx.log, stall.waiting_ms(), commits_.times(), leader_changes_,
                        writes.warned(), ctx.own_report->usage, snapshots.damaged(), memory.history_cuts()});
    if (ctx.core) maintain();
  } else if (ctx.own_report && ctx.own_report->usage.memory.full != ctx.memory.full()) {
    // The other nodes must learn of that at once.
    ctx.memory.describe(ctx.own_report->usage);
    disk.tell_peers();
  }
}

/// Submits all requests that waited for a leader.
void raft_driver::submit_waiting() {
  writes.submit_waiting();
  reads.submit();
}

void raft_driver::maintain() {
  snapshots.maintain();
  disk.maintain();
  upgrade.advance();
  memory.maintain();
  without_leader.maintain();
  stall.maintain();
  backups.maintain();
  replicas.maintain();
}

void raft_driver::finish_turn() {
  if (gate.advance()) submit_accepted();
  ctx.answers.flush(&ctx.out);
  ctx.schedule_ready();
}

cluster_status raft_driver::status() const {
  auto now = make_status(ctx, memory, disk, stall, snapshots, search);
  without_leader.add_last_contact(now);
  now.backup = backups.status();
  replicas.describe(now);
  return now;
}

} // namespace troupe
