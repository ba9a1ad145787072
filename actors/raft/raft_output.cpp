// The part of the Raft driver that does what the consensus core wants done.

#include "actors/raft/event_log.hpp"
#include "actors/raft/raft_driver.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <map>

namespace troupe {

namespace {

/// One message a link. What is for nodes without a link is dropped, as a network may: the core repeats it.
void send_messages(raft_context& ctx, std::vector<raft::envelope>& messages) {
  std::map<node_id, link_send> by_peer;
  for (auto& m : messages)
    by_peer[m.to].messages.emplace_back(std::move(m.body));
  for (auto& [to, batch] : by_peer)
    if (auto* peer = ctx.peers.find(to)) ctx.send(*peer, std::move(batch));
}

/// The peer identity actor stops these processes.
void report_lost_logs(raft_context& ctx, const std::vector<raft::lost_log>& found) {
  for (auto& lost : found) {
    if (lost.is_ahead)
      spdlog::error(
          "raft: the read replica {} has committed entries that this log lacks: THE VOTERS HAVE LOST "
          "WRITES, as when their disks are put back to an earlier state",
          lost.member_id.name);
    else
      spdlog::error(
          "raft: {} acknowledged entries up to {} as durable, and after its restart holds them up to {} at "
          "most: its disk lost them. It no longer counts towards a majority and must be replaced",
          lost.member_id.name, lost.acknowledged.value, lost.holds.value);
    ctx.out.send(log_lost{lost.member_id, ctx.peers.process_of(lost.member_id)});
  }
}

} // namespace

void raft_driver::process_ready() {
  ctx_.ready_scheduled = false;
  if (!ctx_.core) return;
  if (ctx_.leads())
    commits_.leading({ctx_.core->term(), ctx_.core->last_index(), ctx_.core->commit()},
                     std::chrono::steady_clock::now);
  // The clock of the lease is read after the core was told of everything that had arrived, and again for each
  // output.
  auto ready = [this] {
    return ctx_.core->ready(ctx_.options.core.lease_promise_us != 0 ? ctx_.options.lease_clock_us() : 0);
  };
  for (auto out = ready(); !out.empty(); out = ready())
    carry_out(out);
  report_members();
  reads_.submit_stale();
  if (gate_.advance()) {
    submit_accepted();
    ctx_.schedule_ready();
  }
  members_.advance();
  transfers_.advance();
  ctx_.answers.flush(&ctx_.out);
  stop_.advance();
}

void raft_driver::carry_out(raft::output& out) {
  log_events(out.events);
  if (out.persist) ctx_.out.send(std::move(*out.persist));
  send_messages(ctx_, out.messages);
  report_lost_logs(ctx_, out.lost_logs);
  if (!out.apply.empty()) {
    snapshots_.log_grew(out.apply);
    backups_.committed(out.apply);
    committed_.applying(out.apply.back());
    writes_.backlogs().applying(out.apply.back().index);
    leases_.renewals.applying(out.apply);
    ctx_.out.send(apply_batch{std::move(out.apply)});
  }
  reads_.process(out);
  for (auto& l : out.load)
    ctx_.out.send(std::move(l));
  for (auto& c : out.snapshot_chunks)
    ctx_.out.send(std::move(c));
  if (out.store_chunk) ctx_.out.send(std::move(*out.store_chunk));
  if (out.leadership_changed) leadership_changed();
}

/// The core reports each change of its role as well; only another leader or term concerns the parts.
void raft_driver::leadership_changed() {
  auto& core = *ctx_.core;
  if (core.leader() == last_leader_ && core.term() == last_term_) return;
  last_leader_ = core.leader();
  last_term_ = core.term();
  // A term has one leader at most.
  if (last_leader_ && leader_term_ != last_term_) {
    if (leader_term_) ++leader_changes_;
    leader_term_ = last_term_;
  }
  members_reported_.needs_commit = true;
  ctx_.leader_since = core.last_index();
  leases_.leader_changed();
  backups_.leader_changed();
  replicas_.leader_changed();
  search_.report_leadership();
  spdlog::info("raft: role={} term={} leader={}", to_string(core.role()), last_term_.value,
               last_leader_ ? last_leader_.name : "none");
  writes_.leader_lost();
  if (last_leader_) submit_waiting();
}

void raft_driver::report_members() {
  if (!ctx_.formed) return;
  auto at = ctx_.core->members_at();
  bool committed = at.index <= ctx_.core->commit();
  const bool has_changed =
      std::exchange(members_reported_.newest, {at, committed}) != std::pair{at, committed};
  if (!std::exchange(members_reported_.needs_commit, false) && !has_changed) return;
  auto known = ctx_.core->get_known_members();
  auto& newest = known.newest.members;
  const auto voters = known.newest.voters();
  if (has_changed)
    spdlog::info("members: voters={} learners={} index={} committed={}", voters, newest.size() - voters,
                 at.index.value, committed);
  ctx_.out.send(members_known{std::move(known)});
}

} // namespace troupe
