#include "actors/raft/leases/key_expiry.hpp"

#include "base/deliberate_bug.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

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
    if (l.only_keys_changed) continue;
    if (l.ttl_ms != 0)
      leading_->clock.granted(l.id, l.ttl_ms, l.owner);
    else
      leading_->clock.ended(l.id);
  }
}

void key_expiry::leader_changed() {
  leading_.reset();
  if (ctx_.leads()) ctx_.out.send(leases_request{});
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

index_t key_expiry::renewed(lease_id id, user_id of) {
  return leading_ ? leading_->clock.renewed(id, of) : index_t{};
}

lease_times key_expiry::times(const lease_times_request& asked) const {
  return leading_ ? leading_->clock.times(asked.leases, asked.after, asked.leases_of) : lease_times{};
}

} // namespace troupe
