// Replication on the follower: paper §5.3 and §7.

#include "raft/fsm.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/mark.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft {

void fsm::step(follower_role& role, const node_id& from, append_request& m) {
  follow(from);
  if (reports_contradiction(role, is_read_replica(storage_) && contradicts_commit(m))) return;
  extend_promise(m.lease_promise_us);
  bool new_round = m.read_round > role.read_round;
  role.read_round = std::max(role.read_round, m.read_round);
  if (receiver_.installing()) {
    role.answer_due = true;
    return;
  }
  // Up to the commit index all logs are equal, even where this one no longer knows the terms.
  if (m.previous_index > commit_ && !log_.matches(m.previous_index, m.previous_term)) {
    refuse_append(from, role, m);
    return;
  }
  auto last = m.previous_index + m.entries.size();
  bool appended = append_missing(m);
  role.matched = std::max(role.matched, last);
  commit_to(std::min(m.commit, role.matched));
  // New entries are acknowledged when they are durable; all other requests are answered at once.
  if (new_round || (m.acknowledge && !appended)) role.answer_due = true;
}

bool fsm::contradicts_commit(index_t index, term_t term) const {
  return index <= commit_ && log_.term(index).value_or(term) != term;
}

bool fsm::contradicts_commit(const append_request& m) const {
  // When a leader asks for a proof, its own term stands in for one that it no longer knows.
  const bool may_ask_for_proof = m.entries.empty() && m.previous_term == m.term;
  return (!may_ask_for_proof && contradicts_commit(m.previous_index, m.previous_term)) ||
         std::ranges::any_of(m.entries,
                             [this](const entry& e) { return contradicts_commit(e.index, e.term); });
}

/// A read replica whose committed entries the leader contradicts keeps them, since the voters may have been
/// put back to an earlier state. It takes nothing more from that leader, and answers with a refusal that has
/// the leader stop it. Returns whether that is so.
bool fsm::reports_contradiction(follower_role& role, bool is_contradicted) {
  role.is_contradicted = role.is_contradicted || is_contradicted;
  if (role.is_contradicted) send(leader_, append_response{state_.term, false, {}, commit_, {}, 0});
  return role.is_contradicted;
}

/// Removes conflicting entries and appends the missing ones (paper figure 2, steps 3 and 4). False: the log
/// already had all entries.
bool fsm::append_missing(append_request& m) {
  auto& matched = std::get<follower_role>(role_).matched;
  bool appended = false;
  for (auto& e : m.entries) {
    if (!appended) {
      auto present = log_.term(e.index);
      if (e.index <= commit_) {
        TROUPE_ASSERT(!present || *present == e.term, "a leader contradicts what is committed");
        TROUPE_MARK(committed_entry_came_again);
        continue;
      }
      if (present == e.term) continue;
      if (e.index <= log_.last_index()) {
        TROUPE_ASSERT(e.index > matched, "a leader contradicts itself");
        log_.truncate(e.index);
        durability_.truncate(e.index);
        log_time_.replaced(e.leader_time_ms);
      }
      appended = true;
    }
    append(std::move(e));
  }
  return appended;
}

/// The hint tells the leader how far to go back: to this node's last entry whose term is not later than that
/// of the request. The leader applies the same rule to its log, so a conflict takes one message for each term
/// instead of one for each entry (end of paper §5.3).
void fsm::refuse_append(const node_id& from, const follower_role& role, const append_request& m) {
  append_response response{state_.term, false, m.previous_index, {}, {}, role.read_round};
  auto limit = std::min(m.previous_index, log_.last_index());
  response.hint_index = std::max(log_.last_not_after(limit, m.previous_term), commit_);
  response.hint_term = log_.term(response.hint_index).value_or(term_t{0});
  note(event_kind::append_refused, from,
       m.previous_index > log_.last_index() ? event_reason::entries_missing : event_reason::term_conflict,
       m.previous_index);
  send(from, std::move(response));
}

void fsm::answer_leader(follower_role& role) {
  if (!leader_ || role.is_contradicted) return;
  auto durable_match = std::min(role.matched, durability_.durable_index());
  if (deliberately(bug::ack_before_durable)) durable_match = role.matched;
  if (durability_.state_is_durable() && (role.answer_due || durable_match > role.acknowledged)) {
    send(leader_, append_response{state_.term, true, durable_match, {}, {}, role.read_round});
    role.acknowledged = std::max(role.acknowledged, durable_match);
    role.answer_due = false;
  }
  if (auto number = read_index_requests_.next_request())
    send(leader_, read_index_request{state_.term, *number});
}

void fsm::step(follower_role& role, const node_id&, read_index_response& m) {
  if (role.is_contradicted) return;
  // The index is committed, and the leader may not have said so yet.
  if (m.granted && !receiver_.installing()) commit_to(std::min(m.index, role.matched));
  auto ids = read_index_requests_.answered(m.number);
  if (ids.empty()) return;
  if (m.granted)
    next_.reads.push_back({std::move(ids), m.index});
  else
    next_.reads_failed.insert(next_.reads_failed.end(), ids.begin(), ids.end());
}

void fsm::step(follower_role& role, const node_id& from, install_snapshot& m) {
  follow(from);
  if (reports_contradiction(role, is_read_replica(storage_) && contradicts_commit(m.meta.index, m.meta.term)))
    return;
  if (receiver_.installing()) return;
  if (m.meta.index <= commit_ || log_.matches(m.meta.index, m.meta.term)) {
    // The log already has all entries of the snapshot. They are acknowledged when they are durable.
    receiver_.abandon();
    role.matched = std::max(role.matched, m.meta.index);
    commit_to(m.meta.index);
    if (m.meta.index <= durability_.durable_index()) answer_installed(m.meta.index);
    return;
  }
  // A snapshot must not become durable before the term in which it was sent: after a restart this node would
  // not know that it removed entries in that term. Ignore the chunk; the leader sends it again.
  if (!durability_.state_is_durable()) return;
  switch (receiver_.receive(m)) {
  case snapshot_receiver::verdict::store:
    next_.store_chunk = incoming_chunk{std::move(m.meta), m.total_size, m.offset, std::move(m.chunk), m.done};
    break;
  case snapshot_receiver::verdict::answer:
    send(from, install_snapshot_response{state_.term, m.meta.index, receiver_.next_offset(),
                                         install_status::receiving});
    break;
  case snapshot_receiver::verdict::ignore: break;
  }
}

void fsm::chunk_stored(const snapshot_meta& meta, std::uint64_t next_offset) {
  auto offset = receiver_.stored(meta, next_offset);
  if (offset && leader_)
    send(leader_, install_snapshot_response{state_.term, meta.index, *offset, install_status::receiving});
}

void fsm::snapshot_installed(const snapshot_meta& meta, std::int64_t leader_time_ms) {
  TROUPE_ASSERT(receiver_.finish(meta), "a snapshot nobody sent was installed");
  TROUPE_ASSERT(meta.index > commit_, "a snapshot would take the state back");
  log_.reset(meta);
  durability_.reset(meta.index);
  apply_.reset(meta.index);
  commit_ = meta.index;
  log_time_.replaced(leader_time_ms);
  if (auto* role = std::get_if<follower_role>(&role_)) role->matched = std::max(role->matched, meta.index);
  answer_installed(meta.index);
}

void fsm::snapshot_rejected(const snapshot_meta& meta) {
  if (!receiver_.reject(meta)) return;
  if (leader_) send(leader_, install_snapshot_response{state_.term, meta.index, 0, install_status::rejected});
}

void fsm::answer_installed(index_t snapshot_index) {
  if (leader_)
    send(leader_, install_snapshot_response{state_.term, snapshot_index, 0, install_status::installed});
}

} // namespace troupe::raft
