#include "actors/raft/leases/key_expiry.hpp"

#include "actors/raft/requests/refusals.hpp"
#include "base/deliberate_bug.hpp"
#include "command/limits.hpp"
#include "storage/state/permissions.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

void key_expiry::accept(const request& r, const renew_leases_request& what, const answer_sink_actor& caller) {
  if (ctx_.cluster_level() < levels::expiry)
    return ctx_.answers.refuse(caller, r.id,
                               not_possible("the cluster's feature level does not support leases yet"));
  // A lease_query without ids would list all leases.
  if (what.ids.empty())
    return ctx_.answers.refuse(caller, r.id,
                               {refusal_kind::invalid, 0, "a renewal must name at least one lease"});
  const auto of = ctx_.facts.access.rights_of(r.from.caller)->leases_of();
  if (auto* w = renewals_.add(caller, r.id, r.timeout_ms,
                              {what.ids, r.from.caller, r.local.sees_foreign_leases, of}, what.ids.size()))
    submit(*w);
}

std::optional<refusal> key_expiry::authorize(caller_id author) const {
  return storage::authorize(ctx_.facts.access, author, lease_query{});
}

/// Without a leader the renewal keeps waiting. Renewing twice does no harm.
void key_expiry::submit(waiter& w) {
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

void key_expiry::count(const std::vector<lease_id>& leases, user_id of,
                       std::function<void(std::optional<index_t>)> done) {
  index_t behind;
  if (leading_)
    for (auto id : leases)
      behind = std::max(behind, leading_->clock.renewed(id, of));
  if (deliberately(bug::renew_without_quorum)) return done(ctx_.core->commit());
  reads_.confirm_leadership([behind, done = std::move(done)](std::optional<index_t> confirmed) {
    done(confirmed ? std::optional{std::max(*confirmed, behind)} : std::nullopt);
  });
}

void key_expiry::accept_forwarded(const node_id& from, const forward_renewal& f) {
  if (!ctx_.leads()) return; // the follower sends it again to the next leader
  // A follower that does not send at level 8 yet names no author, which then counts as anonymous.
  const auto& table = ctx_.facts.access;
  if (ctx_.level >= levels::checked_renewals &&
      (authorize(f.author) || table.rights_of(f.author)->leases_of() != f.leases_of)) {
    if (auto* peer = ctx_.peers.find(from))
      ctx_.send(*peer, renewal_counted{f.process, f.number, table.version(), true});
    return;
  }
  count(f.leases, f.leases_of,
        [this, from, process = f.process, number = f.number](std::optional<index_t> index) {
          auto* peer = index ? ctx_.peers.find(from) : nullptr;
          if (peer) ctx_.send(*peer, renewal_counted{process, number, *index});
        });
}

void key_expiry::leader_answered(const renewal_counted& a) {
  if (a.process != ctx_.options.incarnation) return;
  if (!a.rights_differ) return counted(a.number, a.index);
  // The table of this node decides when it is as new. It may also be the leader's that is behind.
  if (auto* w = renewals_.find(a.number)) {
    w->not_before = a.index;
    w->waiting = true;
  }
}

/// The state behind the index says which of the leases exist.
void key_expiry::counted(std::uint64_t number, std::optional<index_t> index) {
  auto* w = renewals_.find(number);
  if (!w) return;
  if (!index) {
    w->waiting = true;
    return;
  }
  auto r = renewals_.take(*w);
  lease_query which;
  which.ids = std::move(r.leases);
  routed_query read{r.caller, r.id, std::move(which), r.due, r.author, r.leases_of};
  read.times = std::make_shared<const lease_times>(); // all have their whole TTL
  read.local.sees_foreign_leases = r.sees_foreign_leases;
  read.is_renewal = true;
  ctx_.out.send(query_batch{*index, {std::move(read)}, 0});
}

void key_expiry::leases_known(const std::vector<storage::lease_change>& all) {
  if (!ctx_.leads()) return;
  if (!leading_) leading_.emplace();
  leading_->clock = {};
  for (auto& l : all)
    leading_->clock.granted(l.id, deliberately(bug::shorten_leases_of_new_leader) ? 1 : l.ttl_ms, l.owner);
}

void key_expiry::leases_changed(const std::vector<storage::lease_change>& changes) {
  if (!leading_) return;
  for (auto& l : changes) {
    if (l.ttl_ms != 0)
      leading_->clock.granted(l.id, l.ttl_ms, l.owner);
    else
      leading_->clock.ended(l.id);
  }
}

void key_expiry::leader_changed() {
  leading_.reset();
  leader_lost();
  if (ctx_.leads()) ctx_.out.send(leases_request{});
}

void key_expiry::leader_lost() {
  renewals_.for_each([](renewal& r) { r.waiting = true; });
}

void key_expiry::time_passed() {
  // Log time does not count while the process is halted, when renewals arrive and nobody handles them.
  if (leading_) leading_->clock.tick(ctx_.core->log_time_ms());
  if (const auto last = ctx_.core->last_index(); std::exchange(last_entry_, last) != last)
    last_entry_ms_ = ctx_.core->log_time_ms();
  advance();
}

bool key_expiry::needs_checkpoint() const {
  // The reserve of a full disk is kept for deletions.
  return ctx_.facts.next_end_ms && !ctx_.log.disk_full && ctx_.core->last_index() == last_entry_ &&
         ctx_.core->log_time_ms() - last_entry_ms_ >= checkpoint_ms;
}

void key_expiry::advance() {
  // A new leader first applies what its predecessors committed: it may remove the same keys.
  if (!leading_ || !proposer_.is_ready() || ctx_.facts.applied < ctx_.leader_since) return;
  leading_->clock.check_again(std::exchange(leading_->ending, {}));
  expire_keys due;
  due.until_ms = ctx_.core->log_time_ms() - ctx_.options.expiry_delay_ms;
  due.keys_max = keys_at_once;
  due.granted_until = ctx_.facts.applied;
  const bool keys_due = ctx_.facts.next_end_ms && *ctx_.facts.next_end_ms <= due.until_ms;
  due.leases = leading_->clock.over(limits::leases_at_once_max);
  if (!keys_due && due.leases.empty() && !needs_checkpoint()) return;
  command c;
  c.body = due;
  leading_->ending = std::move(due.leases);
  if (const auto index = proposer_.propose(c)) leading_->clock.ending(leading_->ending, *index);
}

void key_expiry::submit_waiting_and_refuse_overdue() {
  renewals_.refuse_overdue([this](auto&) {
    if (!ctx_.has_leader()) return no_leader_known(ctx_);
    return refusal{refusal_kind::timed_out, 0, "the leader did not confirm this in time"};
  });
  renewals_.for_each([this](waiter& w) {
    if (w.waiting) submit(w);
  });
}

lease_times key_expiry::times(const lease_times_request& asked) const {
  return leading_ ? leading_->clock.times(asked.leases, asked.after, asked.leases_of) : lease_times{};
}

} // namespace troupe
