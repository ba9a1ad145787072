#include "actors/raft/raft_driver.hpp"

#include "actors/audit.hpp"
#include "actors/raft/members/read_replicas.hpp"
#include "actors/raft/requests/admission.hpp"
#include "actors/raft/requests/model_checks.hpp"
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

bool is_said_by_learners(const raft::message& m) {
  return std::holds_alternative<raft::append_response>(m) ||
         std::holds_alternative<raft::install_snapshot_response>(m) ||
         std::holds_alternative<raft::read_index_request>(m);
}

} // namespace

/// Hands a request to the part that answers it.
struct raft_driver::request_dispatch {
  raft_driver& to;
  const request& r;
  const answer_sink_actor& caller;

  void operator()(const write_request& write) const {
    if (to.reads_.accept_read_only(r, write, caller)) return;
    if (write.embed)
      to.search_.embed(r, caller);
    else
      to.writes_.accept(r, write, caller);
  }
  void operator()(const read_request& read) const {
    if (!to.leases_.time_reads.accept(r, read, caller)) to.reads_.accept(r, read, caller);
  }
  void operator()(const search_request& what) const {
    if (to.search_.accepts_search(r, caller)) to.reads_.accept(r, what, caller);
  }
  void operator()(const collections_request& what) const {
    if (to.search_.accepts_listing(r, caller)) to.reads_.accept(r, what, caller);
  }
  void operator()(const status_request&) const { to.ctx_.answers.add(caller, answer{r.id, to.status()}); }
  void operator()(const transfer_request& transfer) const { to.transfers_.accept(r, transfer, caller); }
  void operator()(const member_request& change) const {
    audit("by={} asks to {} the member {}", to.ctx_.facts.access.name_of(r.from.caller),
          to_string(change.action), change.id.name);
    to.members_.accept(r, change, caller);
  }
  void operator()(const access_request& asked) const {
    if (asked.local_login) to.gate_.add_local_login(*asked.local_login);
    to.listings_.accept(r, asked, caller);
  }
  void operator()(const renew_leases_request& renewal) const {
    to.leases_.renewals.accept(r, renewal, caller);
  }
  void operator()(const watch_request& watch) const { to.reads_.accept(r, watch, caller); }
  void operator()(const backup_request& backup) const {
    if (backup.covers)
      to.snapshots_.accept(r, backup, caller);
    else
      to.reads_.accept_backup(r, caller);
  }
  void operator()(const snapshot_now_request&) const { to.snapshots_.accept(r, caller); }
  void operator()(const flush_request&) const { to.backups_.flushes().accept(r, caller); }
  void operator()(const verify_request&) const { to.replicas_.accept(r, caller); }
  void operator()(const key_hash_request& asked) const {
    to.ctx_.out.send(hash_keys{caller, r.id, asked.revision});
  }
  void operator()(const restore_notice& notice) const {
    constexpr auto shown = restore_notice::text_bytes_max;
    audit("by={} begins to restore revision {} of {}{}{}", to.ctx_.facts.access.name_of(r.from.caller),
          notice.revision.value, quoted_key(notice.source, shown),
          notice.prefix.empty() ? "" : " with the prefix " + quoted_key(notice.prefix, shown),
          notice.replaces ? ", replacing keys" : "");
    to.ctx_.answers.add(caller, answer{r.id, query_result{}});
  }
};

/// Hands a message of a peer to the part that it is for. Precondition: there is a core.
struct raft_driver::peer_dispatch {
  raft_driver& to;
  const peer_input& in;

  void operator()(raft::message& consensus) const {
    // A read replica neither leads nor votes, and what it would say then could stop this node.
    if (is_read_replica(in.storage) && !is_said_by_learners(consensus)) return;
    if (!is_response(consensus) || to.ctx_.peers.may_vote(in, to.ctx_.core->members()))
      to.ctx_.core->step(in.from, std::move(consensus));
  }
  void operator()(forward_proposals& proposals) const { propose_forwarded(to.ctx_, in.from, proposals); }
  void operator()(const forward_refusal& refused) const { to.writes_.forward_refused(refused); }
  void operator()(const forward_transfer& transfer) const {
    to.transfers_.accept_forwarded(in.from, transfer);
  }
  void operator()(const forward_member& change) const { to.members_.accept_forwarded(in.from, change); }
  void operator()(const member_answer& answered) const { to.members_.leader_answered(answered); }
  void operator()(const forward_renewal& renewal) const {
    to.leases_.renewals.accept_forwarded(in.from, renewal);
  }
  void operator()(const renewal_counted& counted) const { to.leases_.renewals.leader_answered(counted); }
  void operator()(const lease_times_request& asked) const {
    to.leases_.time_reads.accept_forwarded(in.from, asked);
  }
  void operator()(lease_times_answer& times) const { to.leases_.time_reads.leader_answered(times); }
  void operator()(const backup_progress& progress) const { to.backups_.peer_reported(in.from, progress); }
  void operator()(const forward_flush& flush) const {
    to.backups_.flushes().accept_forwarded(in.from, flush);
  }
  void operator()(const flush_done& done) const { to.backups_.flushes().leader_answered(done); }
  void operator()(const forward_verify&) const { to.replicas_.accept_forwarded(); }
  void operator()(const hash_order& order) const { to.replicas_.ordered(in.from, order); }
  void operator()(const hash_answer& hashed) const { to.replicas_.peer_hashed(in.from, hashed); }
  void operator()(const comparison_done& done) const { to.replicas_.finished(done); }
  void operator()(const replica_report& report) const { to.replicas_.peer_reported(in.from, report); }
  void operator()(const apply_backlog& report) const { to.writes_.peer_reported(in.from, report); }
  void operator()(const peer_health& health) const {
    to.memory_.peer_reported(in.from, health);
    to.disk_.peer_reported(in.from, health.disk_full);
    if (health.report) to.ctx_.peers.reported(in.from, *health.report, to.ctx_.now_ms);
  }
};

raft_driver::raft_driver(raft_options options, raft_outbox& out, raft_start found)
    : ctx_(std::move(options), out, found), snapshots_(ctx_, found) {
  // From the start, because a request may still wait for a leader when the node finds that it joins.
  if (!found.recovered && (ctx_.options.join || ctx_.options.form_or_join)) gate_.joins();
  if (found.recovered) start_.begin(std::move(*found.recovered));
}

void raft_driver::accept_requests(request_batch& batch, const answer_sink_actor& caller) {
  for (auto& r : batch.requests) {
    if (auto why = refuse_at_once(ctx_, stall_, r))
      ctx_.answers.refuse(caller, r.id, std::move(*why));
    else if (!gate_.admit(r, caller))
      continue;
    else if (unfit_vectors(ctx_, r))
      gate_.defer(std::move(r), caller, deferral::unfit_vectors);
    else
      accept(r, caller);
  }
  submit_accepted();
}

void raft_driver::submit_accepted() {
  writes_.submit_accepted();
  reads_.submit();
}

void raft_driver::accept(const request& r, const answer_sink_actor& caller) {
  std::visit(request_dispatch{*this, r, caller}, r.body);
}

void raft_driver::handle(const peer_state& p) {
  bool is_leader = ctx_.core && ctx_.core->leader() == p.peer;
  if (p.up) {
    bool is_other_process = ctx_.peers.connect(p);
    if (is_other_process && ctx_.core) ctx_.core->restarted(p.peer);
    disk_.peer_connected(*ctx_.peers.find(p.peer));
    replicas_.peer_connected(p.peer);
    if (is_leader) writes_.submit_waiting();
    return;
  }
  ctx_.peers.disconnect(p.peer, !ctx_.core || ctx_.core->members().find(p.peer));
  disk_.peer_lost(p.peer);
  writes_.backlogs().peer_lost(p.peer);
  ctx_.memory.peer_lost(p.peer);
  if (is_leader) {
    writes_.leader_lost();
    leases_.renewals.leader_lost();
  }
  members_.peer_lost(p.peer);
  replicas_.peer_lost(p.peer);
  if (ctx_.core) ctx_.core->unreachable(p.peer);
}

void raft_driver::handle(peer_input& in) {
  // Before the log has begun nothing may be answered; the sender repeats its messages.
  if (!ctx_.core) return;
  for (auto& m : in.messages)
    std::visit(peer_dispatch{*this, in}, m);
}

void raft_driver::handle(const persisted_notice& p) {
  if (ctx_.core)
    ctx_.core->persisted(p.number, p.state_number);
  else
    start_.first_entry_persisted(p);
}

void raft_driver::handle(applied_notice& notice) {
  ctx_.facts = notice.facts;
  ctx_.core->applied(notice.done);
  search_.report_leadership();
  memory_.applied();
  backups_.applied();
  leases_.applied(notice);
  // Here and not only in maintain(): a node that is killed again and again may run for less than a second.
  upgrade_.advance();
  writes_.applied(notice.results);
  reads_.applied();
}

void raft_driver::handle(const tick& t) {
  const auto now_ms = ctx_.now_ms = t.steady_ms;
  commits_.tick();
  ctx_.memory.time_passed();
  if (ctx_.core) {
    ctx_.core->tick(now_ms);
    leases_.expiry.time_passed();
    committed_.time_passed();
    without_leader_.time_passed();
  }
  if (now_ms >= next_sweep_ms_) {
    next_sweep_ms_ = now_ms + sweep_period_ms;
    submit_waiting();
    gate_.refuse_overdue();
    listings_.time_passed();
    writes_.refuse_overdue();
    reads_.refuse_overdue();
    reads_.end_watches(refuse_watches(ctx_, stall_));
    leases_.time_reads.ask_again_and_refuse_overdue();
    first_admin_.advance();
    leases_.renewals.submit_waiting_and_refuse_overdue();
    snapshots_.refuse_overdue();
    snapshots_.advance();
    transfers_.refuse_overdue();
    members_.advance_and_refuse_overdue();
    replicas_.advance_and_refuse_overdue();
    backups_.advance();
    ctx_.denials.time_passed(now_ms);
    if (ctx_.core) stall_.time_entries();
  }
  // The metrics of a node that has just started must not lag behind its readiness.
  const bool has_first_leader = ctx_.has_leader() && !std::exchange(has_known_leader_, true);
  if (now_ms >= next_maintenance_ms_ || has_first_leader) {
    next_maintenance_ms_ = now_ms + maintenance_period_ms;
    ctx_.memory.measure();
    const auto now = status();
    ctx_.own_report = make_node_report(ctx_, stall_, now);
    ctx_.options.report({now, ctx_.facts, ctx_.log, stall_.waiting_ms(), commits_.times(), leader_changes_,
                         writes_.warned(), ctx_.own_report->usage, snapshots_.damaged(),
                         memory_.history_cuts()});
    if (ctx_.core) maintain();
  } else if (ctx_.own_report && ctx_.own_report->usage.memory.full != ctx_.memory.verdict().full) {
    // The other nodes must learn of that at once.
    ctx_.memory.describe(ctx_.own_report->usage);
    disk_.tell_peers();
  }
}

void raft_driver::handle(const search_parts& parts) {
  search_.set_available(bool{parts.indexer}, bool{parts.embedder});
  writes_.paced().congestion_changed({}); // A new indexer has no backlog.
}

void raft_driver::handle(const prepare_stop&) {
  committed_.stopping();
  backups_.stopping();
  stop_.begin();
}

void raft_driver::handle(const joiner_state& j) {
  ctx_.peers.joiner_changed(j);
  members_.advance();
}

void raft_driver::handle(entries_loaded& l) {
  if (!l.found) return ctx_.core->load_failed(l.request);
  ctx_.core->loaded(l.request, std::move(l.entries));
}

void raft_driver::handle(snapshot_piece& p) {
  // Without a snapshot that may be sent, do not answer the core, which repeats the request.
  if (p.ok && ctx_.replica != replica_state::quarantined)
    ctx_.core->snapshot_chunk(p.request, p.meta, p.total_size, std::move(p.bytes), p.done);
}

void raft_driver::handle(const chunk_stored& c) {
  if (!c.ok) return ctx_.core->snapshot_rejected(c.meta);
  ctx_.core->chunk_stored(c.meta, c.end);
}

void raft_driver::handle(const snapshot_received& r) {
  ctx_.facts = r.facts;
  snapshots_.received(r);
  memory_.state_replaced();
}

void raft_driver::handle(const storage_facts& now) {
  ctx_.facts.logical_bytes = now.logical_bytes;
  ctx_.facts.history_bytes = now.history_bytes;
  memory_.facts_received();
}

/// Submits all requests that waited for a leader.
void raft_driver::submit_waiting() {
  writes_.submit_waiting();
  reads_.submit();
}

void raft_driver::maintain() {
  snapshots_.maintain();
  disk_.maintain();
  upgrade_.advance();
  memory_.maintain();
  without_leader_.maintain();
  stall_.maintain();
  search_.maintain();
  backups_.maintain();
  replicas_.maintain();
  maintain_read_replicas(ctx_);
}

void raft_driver::finish_turn() {
  if (const auto& known = ctx_.options.cluster) {
    known->set_embedded(ctx_.facts.collections, ctx_.facts.has_model);
    known->set_access(ctx_.facts.access);
  }
  if (gate_.advance()) submit_accepted();
  ctx_.answers.flush(&ctx_.out);
  ctx_.schedule_ready();
}

cluster_status raft_driver::status() const {
  auto now = make_status(ctx_, disk_, stall_, snapshots_, search_);
  without_leader_.add_last_contact(now);
  now.backup = backups_.status();
  replicas_.describe(now);
  return now;
}

} // namespace troupe
