#include "actors/raft/members/leader_transfers.hpp"

#include "actors/raft/requests/refusals.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string>

namespace troupe {

namespace {

std::string no_takeover(const node_id& expected) {
  return expected ? expected.name + " did not take over in time" : "no other node took over in time";
}

/// For a transfer that did not begin and never will.
refusal why_not_begun(raft::transfer_outcome outcome, const node_id& to) {
  switch (outcome) {
  case raft::transfer_outcome::no_member: return {refusal_kind::invalid, 0, "no member has this id"};
  case raft::transfer_outcome::no_voter: return {refusal_kind::invalid, 0, to.name + " is a learner"};
  case raft::transfer_outcome::busy:
    return not_possible("a leadership transfer to another node is in progress");
  default:
    return not_possible(to ? to.name + " is unreachable, or too far behind"
                           : "no other voter is reachable and caught up");
  }
}

} // namespace

void leader_transfers::accept(const request& r, const transfer_request& t, const answer_sink_actor& caller) {
  if (!ctx_.has_leader()) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  if (!requests_.has_room()) return ctx_.answers.refuse(caller, r.id, overloaded());
  auto& core = *ctx_.core;
  auto outcome = core.transfer_leadership(t.target);
  if (outcome == raft::transfer_outcome::leads)
    return ctx_.answers.add(caller, answer{r.id, transfer_result{core.leader(), core.term()}});
  if (outcome == raft::transfer_outcome::not_leader)
    outcome = ask_leader(t.target);
  else if (outcome == raft::transfer_outcome::begun)
    spdlog::info("raft: transferring the leadership to {}, as requested", core.transferee().name);
  if (outcome != raft::transfer_outcome::begun)
    return ctx_.answers.refuse(caller, r.id, why_not_begun(outcome, t.target));
  const auto wait_ms = std::min<std::int64_t>(r.timeout_ms, ctx_.options.no_leader_wait_ms);
  requests_.add(caller, r.id, wait_ms, {t.target, core.term()});
}

/// `begun` when the leader was asked; whether it agreed shows when another node leads.
raft::transfer_outcome leader_transfers::ask_leader(const node_id& to) {
  if (to) {
    auto* m = ctx_.core->members().find(to);
    if (!m) return raft::transfer_outcome::no_member;
    if (!m->voter) return raft::transfer_outcome::no_voter;
  }
  auto* leader = ctx_.leader_link();
  if (!leader) return raft::transfer_outcome::unheard;
  ctx_.send(*leader, forward_transfer{ctx_.core->term(), to});
  return raft::transfer_outcome::begun;
}

void leader_transfers::accept_forwarded(const node_id& from, const forward_transfer& f) {
  auto& core = *ctx_.core;
  if (f.term != core.term() || core.transfer_leadership(f.to) != raft::transfer_outcome::begun) return;
  spdlog::info("raft: transferring the leadership to {}, as {} requested", core.transferee().name, from.name);
}

void leader_transfers::advance() {
  requests_.for_each([this](auto& t) { answer_if_ended(t); });
}

void leader_transfers::answer_if_ended(const waiting_callers<transfer>::waiter& t) {
  auto& core = *ctx_.core;
  if (core.term() != t.term) {
    auto& leader = core.leader();
    if (!leader) return;
    if (!t.target || leader == t.target) return requests_.reply(t, transfer_result{leader, core.term()});
    requests_.reply(t, not_possible(leader.name + " took over instead"));
  } else if (ctx_.leads() && !core.transferee()) {
    requests_.reply(
        t, not_possible(no_takeover(t.target) + "; " + ctx_.options.self.name + " is still the leader"));
  }
}

void leader_transfers::refuse_overdue() {
  requests_.refuse_overdue([](auto& t) { return not_possible(no_takeover(t.target)); });
}

} // namespace troupe
