// Leadership transfer: dissertation §3.10.

#include "raft/fsm.hpp"

#include <utility>

namespace troupe::raft {

transfer_outcome fsm::transfer_leadership(const node_id& to) {
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return leader_ && to == leader_ ? transfer_outcome::leads : transfer_outcome::not_leader;
  if (to == self_) return transfer_outcome::leads;
  if (role->transferee)
    return !to || to == role->transferee ? transfer_outcome::begun : transfer_outcome::busy;
  auto transferee = to ? to : best_transferee(*role);
  if (!transferee) return transfer_outcome::unheard;
  auto* m = log_.members().find(transferee);
  if (!m) return transfer_outcome::no_member;
  if (!m->voter) return transfer_outcome::no_voter;
  auto& pr = role->others.at(transferee);
  // A node that needs a snapshot would take too long: proposals are refused meanwhile.
  if (!is_heard(pr) || pr.state == progress::mode::snapshot) return transfer_outcome::unheard;
  role->transferee = std::move(transferee);
  role->ticks_with_transferee = 0;
  role->ticks_since_told.reset();
  note(event_kind::transfer_started, role->transferee);
  return transfer_outcome::begun;
}

node_id fsm::transferee() const {
  auto* role = std::get_if<leader_role>(&role_);
  return role ? role->transferee : node_id{};
}

bool fsm::is_heard(const progress& pr) const {
  return pr.is_proven() && pr.ticks_since_contact < limits_.election_ticks_min;
}

/// The voter with the longest log among those that are heard; empty if there is none.
node_id fsm::best_transferee(const leader_role& role) const {
  const std::pair<const node_id, progress>* best = nullptr;
  for (auto& other : role.others) {
    auto& pr = other.second;
    if (!pr.voter || !is_heard(pr) || pr.state == progress::mode::snapshot) continue;
    if (!best || pr.match > best->second.match) best = &other;
  }
  return best ? best->first : node_id{};
}

/// Ends the transfer if the transferee does not take over within the shortest election time-out: proposals
/// are refused until then.
void fsm::tick_transfer(leader_role& role) {
  if (!role.transferee) return;
  auto found = role.others.find(role.transferee);
  bool lost = found == role.others.end() || !found->second.voter || !is_heard(found->second);
  if (lost || ++role.ticks_with_transferee >= limits_.election_ticks_min) {
    note(event_kind::transfer_failed, role.transferee);
    role.transferee = {};
    return;
  }
  if (role.ticks_since_told && ++*role.ticks_since_told >= limits_.heartbeat_ticks)
    role.ticks_since_told.reset();
}

/// Sends timeout_now as soon as the transferee has the whole log. There are no new proposals, so its log
/// stays up to date and can win the election.
void fsm::tell_transferee(leader_role& role) {
  if (!role.transferee || role.ticks_since_told) return;
  auto found = role.others.find(role.transferee);
  if (found == role.others.end() || found->second.match != log_.last_index()) return;
  role.ticks_since_told = 0;
  // The transferee ignores all lease promises. The message may arrive late, even after this leader has ended
  // the transfer.
  role.read_lease.disable();
  send(role.transferee, timeout_now{state_.term});
}

void fsm::step(follower_role&, const node_id& from, timeout_now&) {
  // A late message of a transfer that has ended only causes an unnecessary election.
  if (from != leader_ || reluctant_ || !may_campaign() || receiver_.installing()) return;
  become_follower(state_.term, {});
  become_candidate(true);
}

} // namespace troupe::raft
