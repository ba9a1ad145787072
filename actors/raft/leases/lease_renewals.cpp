#include "actors/raft/leases/lease_renewals.hpp"

#include "actors/raft/requests/refusals.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/state/permissions.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

void lease_renewals::accept(const request& r, const renew_leases_request& what,
                            const answer_sink_actor& caller) {
  // A lease_query without ids would list all leases.
  if (what.ids.empty())
    return ctx_.answers.refuse(caller, r.id,
                               {refusal_kind::invalid, 0, "a renewal must name at least one lease"});
  const auto of = ctx_.facts.access.rights_of(r.from.caller)->leases_of();
  if (auto* w = renewals_.add(caller, r.id, r.timeout_ms,
                              {what.ids, r.from.caller, r.local.sees_foreign_leases, of}, what.ids.size()))
    submit(*w);
}

std::optional<refusal> lease_renewals::authorize(caller_id author) const {
  return storage::authorize(ctx_.facts.access, author, lease_query{});
}

void lease_renewals::submit(waiter& w) {
  if (ctx_.facts.applied < w.not_before) return;
  if (auto why = authorize(w.author)) return renewals_.reply(w, *std::move(why));
  const auto of = ctx_.facts.access.rights_of(w.author)->leases_of();
  // With other rights, the answer to an earlier attempt is about other leases.
  auto& r = std::exchange(w.leases_of, of) == of ? w : renewals_.renumber(w);
  const auto number = r.number;
  if (ctx_.leads()) {
    r.waiting = false;
    count(r.leases, r.leases_of, [this, number](std::optional<index_t> index) { counted(number, index); });
  } else if (auto* leader = ctx_.leader_link()) {
    r.waiting = false;
    ctx_.send(*leader, forward_renewal{ctx_.options.incarnation, number, r.leases, r.leases_of, r.author});
  }
}

void lease_renewals::count(const std::vector<lease_id>& leases, user_id of,
                           std::function<void(std::optional<index_t>)> done) {
  index_t behind;
  for (auto id : leases)
    behind = std::max(behind, counter_(id, of));
  if (deliberately(bug::renew_without_quorum)) return done(ctx_.core->commit());
  reads_.confirm_leadership([behind, done = std::move(done)](std::optional<index_t> confirmed) {
    done(confirmed ? std::optional{std::max(*confirmed, behind)} : std::nullopt);
  });
}

void lease_renewals::accept_forwarded(const node_id& from, const forward_renewal& f) {
  if (!ctx_.leads()) return; // the follower sends it again to the next leader
  const auto& table = ctx_.facts.access;
  if (authorize(f.author) || table.rights_of(f.author)->leases_of() != f.leases_of) {
    if (const auto* peer = ctx_.peers.find(from))
      ctx_.send(*peer, renewal_counted{f.process, f.number, table.version(), true});
    return;
  }
  count(f.leases, f.leases_of,
        [this, from, process = f.process, number = f.number](std::optional<index_t> index) {
          auto* peer = index ? ctx_.peers.find(from) : nullptr;
          if (peer) ctx_.send(*peer, renewal_counted{process, number, *index});
        });
}

void lease_renewals::leader_answered(const renewal_counted& a) {
  if (a.process != ctx_.options.incarnation) return;
  if (!a.rights_differ) return counted(a.number, a.index);
  // The table of this node decides when it is as new. It may also be the leader's that is behind.
  if (auto* w = renewals_.find(a.number); w != nullptr && !w->index) {
    w->not_before = a.index;
    w->waiting = true;
  }
}

void lease_renewals::counted(std::uint64_t number, std::optional<index_t> index) {
  auto* w = renewals_.find(number);
  if (w == nullptr || w->index) return;
  w->waiting = !index;
  if (!index) return;
  w->index = index;
  w->count_again = ctx_.due_in(count_again_ms);
  try_to_answer(*w);
}

void lease_renewals::try_to_answer(waiter& w) {
  const auto index = w.index.value();
  // The storage actor refuses a caller whose token is revoked, and writes that into the audit log.
  if (authorize(w.author)) return pass_to_storage(w);
  auto verdict = answers_.judge(w.leases, index, *ctx_.facts.access.rights_of(w.author), w.leases_of);
  if (auto* found = std::get_if<query_result>(&verdict)) return renewals_.reply(w, std::move(*found));
  if (auto* again = std::get_if<renew_leases_request>(&verdict)) {
    static_cast<renewal&>(w) = {std::move(again->ids), member_caller};
    return submit(renewals_.renumber(w));
  }
  // An installed snapshot brings no notice, but the state has all that the renewal needs then.
  const auto* wait = std::get_if<renewal_answers::must_wait>(&verdict);
  if (wait == nullptr || ctx_.facts.applied >= index) return pass_to_storage(w);
  w.for_log = *wait;
  counted_.insert(w.number);
}

void lease_renewals::pass_to_storage(const waiter& w) {
  auto r = renewals_.take(w);
  lease_query which;
  which.ids = r.leases;
  routed_query read{r.caller, r.id, std::move(which), r.due, r.author, r.leases_of};
  read.times = std::make_shared<const lease_times>(); // all have their whole TTL
  read.local.sees_foreign_leases = r.sees_foreign_leases;
  read.is_renewal = true;
  read.ticket = std::make_shared<const bool>();
  const auto index = r.index.value();
  at_storage_.push_back({std::move(static_cast<renewal&>(r)), read.ticket});
  ctx_.out.send(query_batch{index, {std::move(read)}, 0});
}

void lease_renewals::answer_those_that_wait() {
  answers_.begin_turn();
  if (counted_.empty()) return;
  for (const auto number : std::exchange(counted_, {})) {
    auto* w = renewals_.find(number);
    if (w == nullptr || !w->index) continue;
    if (answers_.has_passed(w->for_log) || ctx_.facts.applied >= *w->index)
      try_to_answer(*w);
    else
      counted_.insert(counted_.end(), number);
  }
}

void lease_renewals::applying(const std::vector<entry>& entries) {
  answers_.applying(entries);
  answer_those_that_wait();
}

void lease_renewals::applied(const applied_notice& notice) {
  answers_.applied(notice);
  answer_those_that_wait();
}

void lease_renewals::keep_alive(renewal& r) {
  if (!r.count_again || !r.count_again->passed(ctx_.now_ms)) return;
  r.count_again = ctx_.due_in(count_again_ms);
  if (const auto* leader = ctx_.leader_link())
    return ctx_.send(*leader, forward_renewal{ctx_.options.incarnation, 0, r.leases, r.leases_of, r.author});
  if (!ctx_.leads() || authorize(r.author)) return;
  for (const auto id : r.leases)
    counter_(id, r.leases_of);
}

void lease_renewals::leader_lost() {
  renewals_.for_each([](renewal& r) {
    r.waiting = true;
    r.index.reset();
  });
}

void lease_renewals::submit_waiting_and_refuse_overdue() {
  renewals_.refuse_overdue([this](const renewal& r) {
    if (r.index)
      return refusal{refusal_kind::timed_out, 0,
                     "this node has not yet applied the entries that the renewal needs"};
    if (!ctx_.has_leader()) return no_leader_known(ctx_);
    return refusal{refusal_kind::timed_out, 0, "the leader did not confirm this in time"};
  });
  answer_those_that_wait();
  renewals_.for_each([this](waiter& w) {
    if (w.index) keep_alive(w);
    if (w.waiting) submit(w);
  });
  std::erase_if(at_storage_, [](passed_on& one) { return one.ticket.expired(); });
  for (auto& one : at_storage_)
    keep_alive(one.what);
}

} // namespace troupe
