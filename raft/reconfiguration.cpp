// Changes of the membership: dissertation §4.1 and §4.2.

#include "raft/fsm.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft {

change_refusal fsm::change_membership(const membership_change& change, std::int64_t clock_ms) {
  log_time_.tick(clock_ms);
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return change_refusal::not_leader;
  if (role->transferee) return change_refusal::transferring;
  // Majorities of two memberships always share a node only if the memberships differ by at most one change.
  // So the previous change has to be committed first. An earlier leader may have left another unfinished
  // change, which could still be committed; a committed entry of this term excludes that.
  if (commit_ < role->first_own && !deliberately(bug::change_members_before_commit))
    return change_refusal::not_ready;
  if (log_.members_index() > commit_ && !deliberately(bug::change_members_twice))
    return change_refusal::in_progress;
  auto next = log_.members();
  if (auto why = apply_change(next, change); why != change_refusal::none) return why;
  if (auto* promoted = std::get_if<promote_learner>(&change)) {
    auto& pr = role->others.at(promoted->id);
    if (!is_heard(pr) || pr.state != progress::mode::stream || !pr.rounds.keeps_up)
      return change_refusal::behind;
  }
  if (!hears_quorum_of(*role, next)) return change_refusal::unheard;
  entry e;
  e.term = state_.term;
  e.index = log_.last_index() + 1;
  e.kind = entry_kind::membership;
  e.leader_time_ms = log_time_.now();
  e.payload = blob{encode(next)};
  role->uncommitted.push_back({e.index, e.cost()});
  role->uncommitted_bytes += e.cost();
  append(std::move(e));
  return change_refusal::none;
}

/// Whether the leader hears a majority of the voters in `members`, so that it can commit the change.
bool fsm::hears_quorum_of(const leader_role& role, const membership& members) const {
  std::size_t voters = 0;
  std::size_t heard = 0;
  for (auto& m : members.members) {
    if (!m.voter) continue;
    ++voters;
    auto found = role.others.find(m.id);
    heard += m.id == self_ || (found != role.others.end() && is_heard(found->second));
  }
  return heard > voters / 2;
}

void fsm::sync_members(leader_role& role) {
  role.read_lease.restart();
  std::erase_if(role.others, [&](auto& other) { return !log_.members().find(other.first); });
  for (auto& m : log_.members().members) {
    if (m.id == self_) continue;
    auto [other, is_new] = role.others.try_emplace(m.id);
    other->second.voter = m.voter;
    if (!is_new) continue;
    other->second.is_read_replica = is_read_replica(m.storage);
    other->second.awaits_first_answer = is_read_replica(m.storage) && log_.last_index() < role.first_own;
    other->second.become_probe(log_.last_index() + 1);
    other->second.rounds.goal = log_.last_index();
  }
}

/// Steps down if this node's own removal is committed (§4.2.2). To be called when the next output announces
/// that commit to the others.
void fsm::retire_if_removed() {
  auto* role = std::get_if<leader_role>(&role_);
  if (!role || log_.members_index() > commit_ || log_.members().find(self_)) return;
  // Let another node campaign at once instead of waiting for a time-out. It has the entry with the removal,
  // so it needs no vote of this node.
  if (auto transferee = best_transferee(*role);
      transferee && role->others.at(transferee).match >= log_.members_index())
    send(transferee, timeout_now{state_.term});
  become_follower(state_.term, {});
}

/// Whether `m` is this node with its present folder. An earlier folder of the same node may have cast votes
/// that this one does not know of.
bool fsm::is_this_node(const member* m) const {
  return m && (!storage_ || m->storage == storage_);
}

/// Voters may campaign. So may a node whose own removal is not committed: it may be the only one with that
/// entry, and then no other node can win an election (§4.2.2).
bool fsm::may_campaign() const {
  if (is_voter(self_)) return is_this_node(log_.members().find(self_));
  auto* before = log_.members_before();
  if (!before || log_.members_index() <= commit_) return false;
  auto* m = before->find(self_);
  return is_this_node(m) && m->voter;
}

log_position fsm::members_at() const {
  return {log_.term(log_.members_index()).value_or(term_t{}), log_.members_index()};
}

known_members fsm::get_known_members() const {
  known_members out{log_.members(), members_at(), {}, {}};
  if (log_.members_index() <= commit_) {
    out.committed = out.newest;
    out.committed_at = out.newest_at;
  } else if (auto* before = log_.members_before()) {
    // A leader makes a change only when the previous one is committed.
    auto index = log_.members_before_index();
    out.committed = *before;
    out.committed_at = {log_.term(index).value_or(term_t{}), index};
  }
  out.commit = {log_.term(commit_).value_or(term_t{}), commit_};
  out.is_only_voter = may_campaign() && is_quorum({self_});
  for (const auto& run : log_.term_runs())
    out.terms.push_back({run.term, run.first});
  return out;
}

} // namespace troupe::raft
