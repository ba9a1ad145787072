#include "actors/raft/raft_driver.hpp"

#include "actors/audit.hpp"
#include "actors/raft/admission.hpp"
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

} // namespace

raft_driver::raft_driver(raft_options options, raft_outbox& out, raft_start found)
    : ctx(std::move(options), out, found), snapshots(ctx, found) {
  if (!found.recovered && ctx.options.join) gate.joins();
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
  if (auto* write = std::get_if<write_request>(&r.body)) {
    if (write->embed)
      search.embed(r, caller);
    else
      writes.accept(r, *write, caller);
  } else if (auto* read = std::get_if<read_request>(&r.body)) {
    if (!leases.accept(r, *read, caller)) reads.accept(r, *read, caller);
  } else if (auto* what = std::get_if<search_request>(&r.body)) {
    if (search.accepts_search(r, caller)) reads.accept(r, *what, caller);
  } else if (std::holds_alternative<status_request>(r.body)) {
    ctx.answers.add(caller, answer{r.id, status()});
  } else if (auto* transfer = std::get_if<transfer_request>(&r.body)) {
    transfers.accept(r, *transfer, caller);
  } else if (auto* change = std::get_if<member_request>(&r.body)) {
    audit("by={} asks to {} the member {}", ctx.facts.access.name_of(r.from.caller),
          to_string(change->action), change->id.name);
    members.accept(r, *change, caller);
  } else if (auto* asked = std::get_if<access_request>(&r.body)) {
    ctx.answers.add(caller, answer{r.id, ctx.facts.access.list(*asked, r.from.caller)});
  } else if (auto* renewal = std::get_if<renew_leases_request>(&r.body)) {
    expiry.accept(r, *renewal, caller);
  } else if (auto* watch = std::get_if<watch_request>(&r.body)) {
    reads.accept(r, *watch, caller);
  } else if (auto* backup = std::get_if<backup_request>(&r.body)) {
    if (backup->covers)
      snapshots.accept(r, *backup, caller);
    else
      reads.accept_backup(r, caller);
  } else {
    snapshots.accept(r, caller);
  }
}

void raft_driver::peer_changed(const peer_state& p) {
  bool is_leader = ctx.core && ctx.core->leader() == p.peer;
  if (p.up) {
    bool is_other_process = ctx.peers.connect(p);
    if (is_other_process && ctx.core) ctx.core->restarted(p.peer);
    disk.peer_connected(*ctx.peers.find(p.peer));
    if (is_leader) writes.submit_waiting();
    return;
  }
  ctx.peers.disconnect(p.peer, !ctx.core || ctx.core->members().find(p.peer));
  disk.peer_lost(p.peer);
  if (is_leader) {
    writes.leader_lost();
    expiry.leader_lost();
  }
  members.peer_lost(p.peer);
  if (ctx.core) ctx.core->unreachable(p.peer);
}

void raft_driver::received(peer_input& in) {
  // Before the log has begun nothing may be answered; the sender repeats its messages.
  if (!ctx.core) return;
  for (auto& m : in.messages) {
    if (auto* consensus = std::get_if<raft::message>(&m)) {
      if (!is_response(*consensus) || ctx.peers.may_vote(in, ctx.core->members()))
        ctx.core->step(in.from, std::move(*consensus));
    } else if (auto* proposals = std::get_if<forward_proposals>(&m)) {
      propose_forwarded(ctx, in.from, *proposals);
    } else if (auto* refused = std::get_if<forward_refusal>(&m)) {
      writes.forward_refused(*refused);
    } else if (auto* transfer = std::get_if<forward_transfer>(&m)) {
      transfers.accept_forwarded(in.from, *transfer);
    } else if (auto* change = std::get_if<forward_member>(&m)) {
      members.accept_forwarded(in.from, *change);
    } else if (auto* answered = std::get_if<member_answer>(&m)) {
      members.leader_answered(*answered);
    } else if (auto* renewal = std::get_if<forward_renewal>(&m)) {
      expiry.accept_forwarded(in.from, *renewal);
    } else if (auto* counted = std::get_if<renewal_counted>(&m)) {
      expiry.leader_answered(*counted);
    } else if (auto* asked = std::get_if<lease_times_request>(&m)) {
      leases.accept_forwarded(in.from, *asked);
    } else if (auto* times = std::get_if<lease_times_answer>(&m)) {
      leases.leader_answered(*times);
    } else if (auto* health = std::get_if<peer_health>(&m)) {
      if (health->memory_quota != 0) memory.peer_reported(in.from, health->memory_quota);
      disk.peer_reported(in.from, health->disk_full);
    }
  }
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
  if (ctx.core) {
    ctx.core->tick(now_ms);
    expiry.time_passed();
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
  }
  if (now_ms >= next_maintenance_ms_) {
    next_maintenance_ms_ = now_ms + maintenance_period_ms;
    ctx.options.report({status(), ctx.facts, ctx.log, stall.waiting_ms(), commits_.times(), leader_changes_});
    if (ctx.core) maintain();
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
}

void raft_driver::finish_turn() {
  if (gate.advance()) submit_accepted();
  ctx.answers.flush(&ctx.out);
  ctx.schedule_ready();
}

cluster_status raft_driver::status() const {
  return make_status(ctx, memory, disk, stall, snapshots, search);
}

} // namespace troupe
