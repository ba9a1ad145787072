// Elections: paper §5.2 and §5.4.1, pre-vote as in dissertation §9.6.

#include "raft/fsm.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/mark.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace troupe::raft {

void fsm::become_follower(term_t term, node_id leader) {
  TROUPE_ASSERT(term >= state_.term, "terms never fall");
  bool lost_leader = leader_ && !leader;
  if (auto* role = std::get_if<leader_role>(&role_)) {
    auto ids = role->reads.abandon();
    next_.reads_failed.insert(next_.reads_failed.end(), ids.begin(), ids.end());
  }
  if (term > state_.term) set_hard_state({term, {}});
  receiver_.abandon();
  leader_ = {};
  // The log of every later leader contains all committed entries (Leader Completeness, paper §5.4.3).
  role_ = follower_role{commit_, commit_, false, 0};
  restart_election_timer();
  auto ids = read_index_requests_.abandon();
  next_.reads_failed.insert(next_.reads_failed.end(), ids.begin(), ids.end());
  if (leader) follow(leader);
  if (lost_leader) note(event_kind::became_follower);
}

/// To be called for every message of the leader of the present term.
void fsm::follow(const node_id& leader) {
  TROUPE_ASSERT(!leader_ || leader_ == leader, "two leaders in one term");
  if (!leader_) {
    leader_ = leader;
    election_.is_first = false;
    note(event_kind::became_follower, leader);
    election_.timeout =
        static_cast<unsigned>(random_.between(limits_.election_ticks_min, limits_.election_ticks_max));
  }
  election_.ticks = 0;
}

void fsm::campaign() {
  pre_candidate_role role;
  if (auto* former = std::get_if<candidate_role>(&role_)) role.votes = std::move(former->granted);
  if (auto* former = std::get_if<pre_candidate_role>(&role_)) role.votes = std::move(former->votes);
  become_follower(state_.term, {});
  role.granted.insert(self_);
  bool alone = is_quorum(role.granted);
  role_ = std::move(role);
  if (alone) {
    become_candidate(false);
    return;
  }
  note(event_kind::became_pre_candidate);
  for (auto& m : log_.members().members)
    if (m.voter && m.id != self_)
      send(m.id, pre_vote_request{state_.term + 1, log_.last_index(), log_.last_term()});
}

void fsm::become_candidate(bool transferred) {
  // Voters that are put back to an earlier state would lead the same terms again, and a read replica could
  // not tell the new entries from those that it has. So the first election skips a random number of terms.
  constexpr std::uint64_t skipped_terms_max = 10'000;
  const bool skips =
      election_.is_first && (limits_.expects_read_replicas ||
                             std::ranges::any_of(log_.members().members, is_read_replica, &member::storage));
  set_hard_state({state_.term + 1 + (skips ? random_.between(0, skipped_terms_max) : 0), self_});
  role_ = candidate_role{};
  note(event_kind::became_candidate, {}, transferred ? event_reason::transferred : event_reason::none);
  election_.ticks = 0;
  // Repeat an election without a winner sooner than followers time out: there is no leader to disturb.
  election_.timeout = static_cast<unsigned>(
      random_.between(std::max(1u, limits_.election_ticks_min / 2), limits_.election_ticks_min));
  for (auto& m : log_.members().members)
    if (m.voter && m.id != self_)
      send(m.id, vote_request{state_.term, log_.last_index(), log_.last_term(), transferred});
}

/// To be called when the vote of this node for itself is durable.
void fsm::grant_own_vote() {
  auto& role = std::get<candidate_role>(role_);
  role.granted.insert(self_);
  if (is_quorum(role.granted)) become_leader();
}

void fsm::become_leader() {
  TROUPE_ASSERT(durability_.state_is_durable(), "leads in a term that may be forgotten");
  leader_ = self_;
  election_.is_first = false;
  leader_role role{lease_us()};
  role.first_own = log_.last_index() + 1;
  role_ = std::move(role);
  note(event_kind::became_leader);
  sync_members(std::get<leader_role>(role_));
  // A leader knows the commit index only after it has committed an entry of its own term (paper §5.4.2, §8).
  entry noop;
  noop.term = state_.term;
  noop.index = log_.last_index() + 1;
  noop.leader_time_ms = log_time_.now();
  append(std::move(noop));
}

void fsm::restart_election_timer() {
  election_.ticks = 0;
  election_.timeout =
      static_cast<unsigned>(random_.between(limits_.election_ticks_min, limits_.election_ticks_max));
  if (promise_ticks_ > 0) election_.timeout = std::max(election_.timeout, earliest_campaign());
}

/// Ticks until this node may campaign, plus a random number, because the promises of others may expire at the
/// same time.
unsigned fsm::earliest_campaign() {
  return promise_ticks_ +
         static_cast<unsigned>(random_.between(1, std::max(1u, limits_.election_ticks_min / 2)));
}

bool fsm::is_voter(const node_id& id) const {
  return log_.members().is_voter(id);
}

bool fsm::is_quorum(const std::set<node_id>& granted) const {
  std::size_t voters = 0;
  std::size_t agreeing = 0;
  for (auto& m : log_.members().members) {
    if (!m.voter) continue;
    ++voters;
    agreeing += granted.count(m.id);
  }
  return agreeing > voters / 2;
}

/// Promises the leader to elect no other one for this time, whatever this node's own time-outs are.
void fsm::extend_promise(std::uint32_t length_us) {
  if (length_us == 0) return;
  auto ticks = deliberately(bug::promise_own_timeout) ? limits_.election_ticks_min
                                                      : ticks_lasting(length_us, limits_.tick_us);
  promise_ticks_ = std::max(promise_ticks_, ticks);
}

/// Whether this node is the leader, or has heard one within the shortest election time-out.
bool fsm::hears_leader() const {
  return leader_ && (leader_ == self_ || election_.ticks < limits_.election_ticks_min);
}

/// Whether a log that ends with this entry is at least as complete as this node's log (paper §5.4.1).
bool fsm::is_up_to_date(index_t last_index, term_t last_term) const {
  return deliberately(bug::vote_for_shorter_log) ||
         std::tuple{last_term, last_index} >= std::tuple{log_.last_term(), log_.last_index()};
}

void fsm::answer(const node_id& from, const pre_vote_request& m) {
  // The answer would leave together with this node's vote, and undo that election. The sender asks again.
  if (state_.vote && !durability_.state_is_durable()) return;
  auto why = event_reason::none;
  if (m.term <= state_.term)
    why = event_reason::old_term;
  else if (hears_leader())
    why = event_reason::leader_heard;
  else if (!may_elect())
    why = event_reason::lease_promise;
  else if (!is_up_to_date(m.last_index, m.last_term))
    why = event_reason::log_behind;
  bool granted = why == event_reason::none;
  note(granted ? event_kind::pre_vote_granted : event_kind::pre_vote_refused, from, why);
  send(from, pre_vote_response{granted ? m.term : state_.term, granted});
}

void fsm::answer(const node_id& from, const vote_request& m) {
  auto why = event_reason::none;
  if (state_.vote != from && (state_.vote || leader_) && !deliberately(bug::vote_twice))
    why = event_reason::already_voted;
  else if (!may_elect() && !m.transferred)
    why = event_reason::lease_promise;
  else if (!is_up_to_date(m.last_index, m.last_term))
    why = event_reason::log_behind;
  bool granted = why == event_reason::none;
  note(granted ? event_kind::vote_granted : event_kind::vote_refused, from, why);
  if (granted && !state_.vote) {
    set_hard_state({state_.term, from});
    restart_election_timer();
  }
  send(from, vote_response{state_.term, granted});
}

void fsm::step(pre_candidate_role& role, const node_id& from, pre_vote_response& m) {
  if (!m.granted || m.term != state_.term + 1) return;
  role.granted.insert(from);
  if (is_quorum(role.granted)) become_candidate(false);
}

/// A pre-vote changes neither term nor vote, so this node may still win its last election.
void fsm::step(pre_candidate_role& role, const node_id& from, vote_response& m) {
  if (!m.granted || role.votes.empty()) return;
  role.votes.insert(from);
  if (is_quorum(role.votes)) become_leader();
}

void fsm::step(candidate_role& role, const node_id& from, vote_response& m) {
  if (!m.granted) return;
  // Vote requests are sent when the term is durable; a response before that is not genuine.
  if (!durability_.state_is_durable()) {
    TROUPE_MARK(vote_before_it_was_asked_for);
    return;
  }
  role.granted.insert(from);
  if (is_quorum(role.granted)) become_leader();
}

} // namespace troupe::raft
