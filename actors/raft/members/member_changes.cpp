#include "actors/raft/members/member_changes.hpp"

#include "actors/raft/requests/refusals.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace troupe {

namespace {

/// The leader's own answer says more than "unknown", so a forwarding node waits a little longer for it.
constexpr std::int64_t answer_travel_ms = 500;

constexpr std::string_view unconfirmed = "no majority confirmed in time that this node is still the leader";

/// Refused for now, and likely to be accepted soon.
bool is_temporary(raft::change_refusal why) {
  return why == raft::change_refusal::transferring || why == raft::change_refusal::not_ready ||
         why == raft::change_refusal::in_progress || why == raft::change_refusal::unheard;
}

member_result result_of(const raft::fsm& core, bool has_changed) {
  member_result out{has_changed, core.members_at().index, 0, 0};
  for (auto& m : core.members().members)
    ++(m.voter ? out.voters : out.learners);
  return out;
}

} // namespace

void member_changes::accept(const request& r, const member_request& wanted, const answer_sink_actor& caller) {
  if (!wanted.id)
    return ctx_.answers.refuse(caller, r.id, {refusal_kind::invalid, 0, "the node id is missing"});
  if (!ctx_.has_leader()) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  if (changes_.size() + forwarded_.size() >= requests_max)
    return ctx_.answers.refuse(caller, r.id, overloaded());
  if (ctx_.leads()) return add(local_caller{caller, r.id}, wanted, r.timeout_ms);
  auto* leader = ctx_.leader_link();
  if (!leader) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  if (auto* w = forwarded_.add(caller, r.id, r.timeout_ms + answer_travel_ms, {ctx_.core->leader()}))
    ctx_.send(*leader, forward_member{ctx_.options.incarnation, w->number, r.timeout_ms, wanted});
}

void member_changes::accept_forwarded(const node_id& from, const forward_member& f) {
  remote_caller requester{from, f.process, f.number};
  if (!ctx_.leads()) return answer(requester, no_leader_known(ctx_));
  if (changes_.size() >= requests_max) return answer(requester, overloaded());
  add(std::move(requester), f.change, f.timeout_ms);
}

void member_changes::add(caller requester, const member_request& wanted, std::uint32_t timeout_ms) {
  auto* m = ctx_.core->members().find(wanted.id);
  auto replaced = m ? m->storage : storage_id{};
  changes_.push_back({++last_number_, std::move(requester), wanted, ctx_.due_in(timeout_ms), replaced});
  advance();
}

void member_changes::leader_answered(const member_answer& a) {
  if (a.process != ctx_.options.incarnation) return;
  if (auto* w = forwarded_.find(a.number))
    std::visit([&](auto& body) { forwarded_.reply(*w, body); }, a.outcome);
}

void member_changes::peer_lost(const node_id& peer) {
  forwarded_.for_each([&](auto& w) {
    if (w.to == peer) forwarded_.reply(w, outcome_unknown());
  });
}

void member_changes::answer(const caller& requester, outcome result) {
  if (auto* here = std::get_if<local_caller>(&requester)) {
    std::visit(
        [&](auto& body) {
          ctx_.answers.add(here->sink, troupe::answer{here->id, std::move(body)});
        },
        result);
    return;
  }
  // Without a link the forwarding node finds out by itself that it does not know the outcome.
  auto& there = std::get<remote_caller>(requester);
  if (auto* peer = ctx_.peers.find(there.node))
    ctx_.send(*peer, member_answer{there.process, there.number, std::move(result)});
}

void member_changes::advance() {
  if (!ctx_.core) return;
  std::erase_if(changes_, [this](auto& c) {
    auto result = advance(c);
    if (result) answer(c.requester, std::move(*result));
    return result.has_value();
  });
}

std::optional<member_changes::outcome> member_changes::advance(change& c) {
  auto& core = *ctx_.core;
  auto newest = core.members_at();
  if (auto* waits = std::get_if<committing>(&c.progress)) {
    // A later change of the same leader implies that this one was committed. Any other membership may mean
    // that its entry was lost, or that it is committed and another one after it.
    bool followed = newest.index > waits->entry.index && newest.term == waits->entry.term;
    if (newest != waits->entry && !followed) return outcome_unknown();
    if (core.commit() < waits->entry.index) return std::nullopt;
    c.progress = changed{};
  }
  auto so_far = progress_of(c);
  auto step = next_member_step(c.wanted, so_far, core.members(), ctx_.peers);
  bool is_committed = newest.index <= core.commit();
  bool is_done = std::holds_alternative<change_done>(step);
  if (is_committed && is_done && (so_far.changed || so_far.leader_confirmed))
    return result_of(core, so_far.changed);
  if (auto* why = std::get_if<refusal>(&step); why && is_committed) return std::move(*why);
  if (!ctx_.leads()) return so_far.changed ? outcome_unknown() : no_leader_known(ctx_);

  if (auto* next = std::get_if<raft::membership_change>(&step)) return propose(c, *next);
  if (auto* waits = std::get_if<change_waits>(&step)) {
    c.waits_for = std::move(waits->why);
  } else if (std::holds_alternative<leader_unconfirmed>(step) || (is_done && !so_far.changed)) {
    c.waits_for = unconfirmed;
    confirm_leadership(c);
  } else {
    c.waits_for = to_string(raft::change_refusal::in_progress);
  }
  return std::nullopt;
}

std::optional<member_changes::outcome> member_changes::propose(change& c,
                                                               const raft::membership_change& step) {
  auto why = ctx_.core->change_membership(step, ctx_.now_ms);
  if (why == raft::change_refusal::none) {
    spdlog::info("members: {} {}, as requested", to_string(c.wanted.action), c.wanted.id.name);
    c.progress = committing{ctx_.core->members_at()};
    ctx_.schedule_ready();
    return std::nullopt;
  }
  c.waits_for = to_string(why);
  if (is_temporary(why)) return std::nullopt;
  if (std::holds_alternative<changed>(c.progress)) return outcome_unknown();
  return not_possible(c.wanted.id.name + ": " + c.waits_for);
}

/// A deposed leader that does not know it yet may hold an old membership, so it must not say that the members
/// are as requested already.
void member_changes::confirm_leadership(change& c) {
  auto term = ctx_.core->term();
  if (auto* now = std::get_if<confirming>(&c.progress); now && now->term == term) return;
  if (auto* now = std::get_if<confirmed>(&c.progress); now && now->term == term) return;
  c.progress = confirming{term, ctx_.core->get_status().read_round};
  reads_.confirm_leadership([this, number = c.number, term](auto confirmed) {
    leadership_checked(number, term, confirmed.has_value());
  });
}

void member_changes::leadership_checked(std::uint64_t number, term_t term, bool is_confirmed) {
  for (auto& c : changes_) {
    auto* asked = c.number == number ? std::get_if<confirming>(&c.progress) : nullptr;
    if (!asked || asked->term != term) continue;
    if (is_confirmed)
      c.progress = confirmed{term, asked->rounds_before};
    else
      asked->failed = true;
  }
}

change_progress member_changes::progress_of(const change& c) const {
  change_progress out;
  out.changed = std::holds_alternative<changed>(c.progress);
  out.replaced = c.replaced;
  auto* now = std::get_if<confirmed>(&c.progress);
  out.leader_confirmed = now && ctx_.leads() && now->term == ctx_.core->term();
  if (!out.leader_confirmed) return out;
  auto followers = ctx_.core->get_status().followers;
  out.member_answered =
      c.wanted.id == ctx_.options.self || std::any_of(followers.begin(), followers.end(), [&](auto& f) {
        return f.id == c.wanted.id && f.read_round > now->rounds_before;
      });
  return out;
}

void member_changes::advance_and_refuse_overdue() {
  for (auto& c : changes_)
    if (auto* asked = std::get_if<confirming>(&c.progress); asked && asked->failed) c.progress = accepted{};
  advance();
  std::erase_if(changes_, [this](auto& c) {
    if (!c.due.passed(ctx_.now_ms)) return false;
    bool may_be_done =
        std::holds_alternative<committing>(c.progress) || std::holds_alternative<changed>(c.progress);
    answer(c.requester, may_be_done ? outcome_unknown() : not_possible(c.waits_for));
    return true;
  });
  forwarded_.refuse_overdue([](auto&) { return outcome_unknown(); });
}

} // namespace troupe
