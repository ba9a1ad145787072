// The leader: paper §5.3 and §5.4; reads (dissertation §6.4) and the check for a quorum (§6.2).

#include "raft/fsm.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/mark.hpp"

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <functional>
#include <utility>

namespace troupe::raft {

void fsm::step(leader_role&, const node_id&, append_request&) {
  TROUPE_ASSERT(false, "two leaders in one term");
}

void fsm::step(leader_role& role, const node_id& from, append_response& m) {
  auto found = role.others.find(from);
  if (found == role.others.end()) return;
  auto& pr = found->second;
  if (pr.lost_log) return;
  // No other refusal has a hint beyond the entry that it refuses.
  if (pr.is_read_replica && (m.accepted ? is_unsent(role, pr, m.index) : m.hint_index > m.index))
    return found_ahead(from, pr);
  pr.awaits_first_answer = false;
  if (pr.unproven) check_proof(role, from, pr, m);
  if (!pr.is_proven()) return;
  pr.ticks_since_contact = 0;
  pr.round_acknowledged = std::max(pr.round_acknowledged, m.read_round);
  if (m.accepted)
    matched(role, pr, m.index);
  else
    refused(pr, m);
}

/// Returns whether this leader cannot have given the follower that entry.
bool fsm::is_unsent(const leader_role& role, const progress& pr, index_t index) const {
  return index > log_.last_index() || (pr.awaits_first_answer && index >= role.first_own);
}

/// A read replica counts for no majority, so the leader can go on without it, whoever has lost what.
void fsm::found_ahead(const node_id& replica, progress& pr) {
  pr.lost_log = true;
  next_.lost_logs.push_back({replica, {}, {}, true});
}

void fsm::matched(leader_role& role, progress& pr, index_t index) {
  TROUPE_ASSERT(index <= log_.last_index(), "a follower holds more of this term than its leader");
  bool advanced = index > pr.match;
  if (advanced) {
    pr.match = index;
    pr.next = std::max(pr.next, index + 1);
    pr.inflight.acknowledged(index);
  }
  pr.rounds.reached(pr.match, log_.last_index(), limits_.election_ticks_min);
  if (pr.state == progress::mode::probe && pr.probe_sent && index + 1 >= pr.next) {
    pr.become_stream();
  } else if (pr.state == progress::mode::snapshot && pr.transfer.index.value != 0 &&
             index >= pr.transfer.index) {
    // If the log was compacted beyond this snapshot meanwhile, the probe leads to a newer snapshot.
    pr.become_probe(pr.match + 1);
  }
  if (advanced) advance_commit(role);
}

void fsm::refused(progress& pr, const append_response& m) {
  // Ignore refusals of messages that were sent before the last change of mode or of `match`.
  if (pr.state == progress::mode::snapshot || m.index <= pr.match) return;
  if (pr.state == progress::mode::probe && (!pr.probe_sent || m.index + 1 != pr.next)) return;
  auto agreed = m.hint_term ? log_.last_not_after(m.hint_index, m.hint_term) : m.hint_index;
  pr.become_probe(std::min(agreed + 1, m.index));
}

/// Handles the answer to ask_for_proof(): whether the new process of a follower still holds the entries that
/// the former one had acknowledged.
void fsm::check_proof(leader_role& role, const node_id& from, progress& pr, const append_response& m) {
  if (m.accepted ? m.index < pr.unproven : m.index != pr.unproven) return;
  // If the entry is compacted here, its term is unknown, and only the length of the follower's log can be
  // checked.
  bool holds = m.accepted || (m.hint_index >= pr.unproven && !log_.term(pr.unproven));
  if (holds) return matched(role, pr, std::exchange(pr.unproven, index_t{}));
  pr.lost_log = true;
  next_.lost_logs.push_back({from, pr.unproven, std::min(m.hint_index, pr.unproven - 1)});
}

template <class Value>
Value fsm::reached_by_quorum(const leader_role& role, Value own, Value progress::*member) const {
  boost::container::small_vector<Value, 7> values;
  if (is_voter(self_)) values.push_back(own);
  for (auto& [id, pr] : role.others)
    if (pr.voter) values.push_back(pr.*member);
  TROUPE_ASSERT(!values.empty(), "a cluster without voters");
  auto enough = values.size() / 2;
  if (enough > 0 && deliberately(bug::count_minority)) --enough;
  auto middle = values.begin() + static_cast<std::ptrdiff_t>(enough);
  std::nth_element(values.begin(), middle, values.end(), std::greater<>());
  return *middle;
}

void fsm::advance_commit(leader_role& role) {
  auto index = reached_by_quorum(role, durability_.durable_index(), &progress::match);
  // Entries of earlier terms are committed only together with a later one of this term (paper §5.4.2).
  bool own = index >= role.first_own || deliberately(bug::commit_old_term_by_counting);
  if (!own && index > commit_) TROUPE_MARK(earlier_term_on_a_majority);
  if (index > commit_ && own) commit_to(index);
  // An entry that is committed by the other members stays in memory until it is durable here, so it counts
  // against the limit until then.
  auto settled = std::min(commit_, durability_.durable_index());
  while (!role.uncommitted.empty() && role.uncommitted.front().last <= settled) {
    role.uncommitted_bytes -= role.uncommitted.front().bytes;
    role.uncommitted.pop_front();
  }
}

refusal fsm::propose(std::vector<proposal> batch, std::int64_t clock_ms, const node_id& forwarded_by) {
  log_time_.tick(clock_ms);
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return refusal::not_leader;
  if (role->transferee) return refusal::transferring;
  if (batch.empty()) return refusal::none;
  std::size_t bytes = 0;
  for (auto& p : batch) {
    TROUPE_ASSERT(p.kind != entry_kind::membership, "members change by change_membership() only");
    bytes += entry{}.cost() + p.payload.size();
  }
  if (role->uncommitted_bytes != 0 && role->uncommitted_bytes + bytes > limits_.uncommitted_bytes_max)
    return refusal::overloaded;
  auto time_ms = log_time_.now();
  for (auto& p : batch)
    append({state_.term, log_.last_index() + 1, p.kind, time_ms, p.from, std::move(p.payload)});
  role->uncommitted.push_back({log_.last_index(), bytes});
  role->uncommitted_bytes += bytes;
  if (auto member = role->others.find(forwarded_by); member != role->others.end())
    member->second.awaited = log_.last_index();
  return refusal::none;
}

void fsm::read(std::vector<std::uint64_t> ids) {
  auto* role = std::get_if<leader_role>(&role_);
  auto held = role ? role->reads.own_reads() : read_index_requests_.size();
  if (ids.empty()) return;
  if (!leader_ || held + ids.size() > limits_.pending_reads_max)
    next_.reads_failed.insert(next_.reads_failed.end(), ids.begin(), ids.end());
  else if (role)
    role->reads.add_own(std::move(ids));
  else
    read_index_requests_.add(std::move(ids));
}

void fsm::step(leader_role& role, const node_id& from, read_index_request& m) {
  // A read replica must not answer from a log that may contradict this one. It repeats its request.
  const auto found = role.others.find(from);
  if (found == role.others.end() || found->second.awaits_first_answer ||
      (found->second.is_read_replica && found->second.lost_log))
    return;
  role.reads.add_request(from, m.number);
}

void fsm::serve_reads(leader_role& role, std::int64_t clock_us) {
  auto reached = [&] { return reached_by_quorum(role, role.reads.newest(), &progress::round_acknowledged); };
  auto finish = [&] {
    auto round = deliberately(bug::read_without_quorum) ? role.reads.newest() : reached();
    for (auto& [index, groups] : role.reads.drain_confirmed(round))
      answer_reads(std::move(groups), index);
  };
  // Rounds without reads renew the lease.
  auto begin_round = [&](bool for_readers) {
    auto number = for_readers ? role.reads.start(commit_) : role.reads.start_empty();
    role.read_lease.sent(number, clock_us);
    role.ticks_since_round = 0;
  };
  if (role.read_lease.enabled()) {
    role.read_lease.confirmed(reached());
    if (role.ticks_since_round >= limits_.heartbeat_ticks) begin_round(false);
  }
  if (commit_ < role.first_own && !deliberately(bug::read_before_own_commit)) return;
  if (role.reads.rounds_in_flight() > 0) finish();
  if (!role.reads.has_waiting()) return;
  bool lease_held = role.read_lease.holds(clock_us);
  if (role.lease_held && !lease_held) note(event_kind::lease_lost);
  role.lease_held = lease_held;
  // A leader that is being removed is not a voter, so the promises do not protect it from a new leader.
  if (lease_held && is_voter(self_)) {
    answer_reads(role.reads.drain_waiting(), commit_);
    return;
  }
  if (role.reads.rounds_in_flight() >= limits_.read_rounds_max) return;
  begin_round(true);
  finish(); // a single voter confirms its round itself
}

void fsm::answer_reads(std::vector<read_group> groups, index_t index) {
  for (auto& group : groups) {
    if (group.follower)
      send(group.follower, read_index_response{state_.term, group.number, true, index});
    else
      next_.reads.push_back({std::move(group.ids), index});
  }
}

void fsm::tick_leader(leader_role& role) {
  tick_transfer(role);
  ++role.ticks_since_round;
  for (auto& [id, pr] : role.others) {
    ++pr.ticks_since_contact;
    ++pr.ticks_since_sent;
    ++pr.ticks_since_probe;
    pr.commit_due = commit_ > pr.commit_sent;
    bool silent = pr.ticks_since_contact >= limits_.election_ticks_min;
    if (std::exchange(pr.silent, silent) != silent)
      note(silent ? event_kind::peer_silent : event_kind::peer_heard, id);
    pr.rounds.tick(limits_.election_ticks_min);
    if (pr.state == progress::mode::stream && silent) {
      pr.become_probe(pr.match + 1);
      pr.probe_sent = true; // again at the next heartbeat
    }
    auto& transfer = pr.transfer;
    if (transfer.state != snapshot_transfer::phase::idle &&
        ++transfer.ticks_in_phase >= limits_.election_ticks_min)
      transfer.state = snapshot_transfer::phase::idle;
  }
  if (++role.ticks_since_quorum_check < limits_.election_ticks_min) return;
  role.ticks_since_quorum_check = 0;
  if (has_contact_with_quorum(role)) return;
  // Step down, so that clients do not wait for this node: the others may have elected a leader that it cannot
  // hear.
  note(event_kind::quorum_lost);
  become_follower(state_.term, {});
}

bool fsm::has_contact_with_quorum(const leader_role& role) const {
  std::set<node_id> heard{self_};
  for (auto& [id, pr] : role.others)
    if (!pr.lost_log && pr.ticks_since_contact <= limits_.election_ticks_min) heard.insert(id);
  return is_quorum(heard);
}

void fsm::step(leader_role& role, const node_id& from, install_snapshot_response& m) {
  auto found = role.others.find(from);
  if (found == role.others.end()) return;
  auto& pr = found->second;
  if (!pr.is_proven()) return;
  pr.ticks_since_contact = 0;
  if (m.status == install_status::installed) {
    if (pr.is_read_replica && is_unsent(role, pr, m.index)) return found_ahead(from, pr);
    matched(role, pr, m.index);
    return;
  }
  auto& transfer = pr.transfer;
  if (pr.state != progress::mode::snapshot || transfer.index != m.index ||
      transfer.state != snapshot_transfer::phase::awaiting_answer)
    return;
  if (m.status == install_status::receiving) {
    transfer.offset = m.next_offset;
    transfer.state = snapshot_transfer::phase::idle;
  } else {
    // Start again from the beginning, but only when this phase times out.
    transfer = {snapshot_transfer::phase::awaiting_answer, index_t{0}, 0, 0};
  }
}

} // namespace troupe::raft
