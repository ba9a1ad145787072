#include "raft/fsm.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "base/mark.hpp"
#include "raft/rpc_check.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace troupe::raft {

std::string_view to_string(role_kind role) {
  switch (role) {
  case role_kind::follower: return "follower";
  case role_kind::pre_candidate: return "pre-candidate";
  case role_kind::candidate: return "candidate";
  case role_kind::leader: return "leader";
  }
  return "unknown role";
}

fsm::fsm(const settings& limits, node_id self, const recovered& from_disk, std::uint64_t seed)
    : limits_(limits), self_(std::move(self)), storage_(from_disk.storage), random_(seed),
      state_(from_disk.state), log_(from_disk, limits.tail_bytes_max), durability_(from_disk.last_index),
      apply_(from_disk.snapshot.index, limits.unapplied_bytes_max), read_index_requests_(random_.next()),
      commit_(std::max(from_disk.snapshot.index, from_disk.commit)),
      log_time_(from_disk.leader_time_ms, limits.log_time_step_ms) {
  TROUPE_ASSERT(limits_.heartbeat_ticks > 0 && limits_.heartbeat_ticks < limits_.election_ticks_min &&
                    limits_.election_ticks_min < limits_.election_ticks_max,
                "heartbeat_ticks < election_ticks_min < election_ticks_max");
  TROUPE_ASSERT(limits_.inflight_messages_max > 0 && limits_.inflight_bytes_max > 0 &&
                    limits_.unapplied_bytes_max > 0 && limits_.read_rounds_max > 0 &&
                    limits_.snapshot_chunk_bytes > 0,
                "a limit of zero stops everything");
  TROUPE_ASSERT(state_.term >= log_.last_term() && state_.term >= log_.snapshot().term,
                "the hard state is older than the log");
  TROUPE_ASSERT(commit_ <= log_.last_index(), "committed what is not in the log");
  for (auto& e : from_disk.tail)
    log_time_.received(e.leader_time_ms);
  TROUPE_ASSERT(limits_.tick_us > 0 && limits_.lease_promise_us <= lease_promise_max_us,
                "a promise longer than nodes are silent for when they start again");
  role_ = follower_role{commit_, commit_, false, 0};
  // Leaders below feature level 2 rely on a promise of election_ticks_min.
  if (log_.last_index() && from_disk.may_have_promised)
    promise_ticks_ =
        std::max(ticks_lasting(lease_promise_max_us, limits_.tick_us), limits_.election_ticks_min);
  restart_election_timer();
  // A single voter campaigns despite its promise: there is no other voter, and only voters can have a lease.
  if (may_campaign() && is_quorum({self_})) campaign();
}

void fsm::tick(std::int64_t clock_ms) {
  log_time_.tick(clock_ms);
  if (promise_ticks_ > 0) --promise_ticks_;
  if (auto* role = std::get_if<leader_role>(&role_)) {
    tick_leader(*role);
    return;
  }
  read_index_requests_.tick(2 * limits_.heartbeat_ticks);
  // Votes and requests for votes leave only after the sync, however long it takes.
  if (!leader_ && !durability_.state_is_durable()) return;
  // A node that installs a snapshot cannot lead, because its log is about to be replaced.
  const auto patience = election_.timeout + (reluctant_ ? 4 * limits_.election_ticks_max : 0);
  if (++election_.ticks < patience || !may_elect() || receiver_.installing()) return;
  if (may_campaign()) return campaign();
  if (!leader_) return;
  // A learner forgets a silent leader too, or its clients would stay. It keeps its part of a snapshot.
  auto receiver = receiver_;
  become_follower(state_.term, {});
  receiver_ = std::move(receiver);
}

void fsm::step(const node_id& from, message m) {
  // Accept messages of non-members: this node may not know yet that the sender was added (dissertation §4.1),
  // and a leader leads until its own removal is committed (§4.2.2).
  if (from == self_ || !is_well_formed(m)) return;
  if (!settle_terms(from, m)) return;
  std::visit(
      [&](auto& body) {
        using kind = std::decay_t<decltype(body)>;
        if constexpr (std::is_same_v<kind, pre_vote_request> || std::is_same_v<kind, vote_request>)
          answer(from, body);
        else
          std::visit([&](auto& role) { step(role, from, body); }, role_);
      },
      m);
}

template <class Role, class Message>
void fsm::step(Role&, const node_id&, Message&) {}

/// Moves this node to the term of the message if that is newer (paper §5.1). False: drop the message.
bool fsm::settle_terms(const node_id& from, const message& m) {
  auto term = std::visit([](auto& body) { return body.term; }, m);
  if (term < state_.term) {
    answer_past_term(from, m);
    return false;
  }
  if (term == state_.term) return true;
  // Pre-vote messages never change the receiver's term.
  if (std::holds_alternative<pre_vote_request>(m)) return true;
  if (auto* response = std::get_if<pre_vote_response>(&m); response && response->granted) return true;
  // A node that hears a leader ignores other candidates, except in a leadership transfer (dissertation
  // §4.2.3).
  if (auto* request = std::get_if<vote_request>(&m);
      request && !request->transferred && (hears_leader() || !may_elect())) {
    TROUPE_MARK(candidate_ignored_for_the_leader);
    note(event_kind::vote_refused, from,
         hears_leader() ? event_reason::leader_heard : event_reason::lease_promise);
    return false;
  }
  bool from_leader = std::holds_alternative<append_request>(m) || std::holds_alternative<install_snapshot>(m);
  become_follower(term, from_leader ? from : node_id{});
  return true;
}

/// Tells the sender the present term, so that an outdated leader or candidate steps down.
void fsm::answer_past_term(const node_id& from, const message& m) {
  if (std::holds_alternative<append_request>(m) || std::holds_alternative<install_snapshot>(m)) {
    note(event_kind::append_refused, from, event_reason::old_term);
    send(from, append_response{state_.term, false, {}, {}, {}, 0});
  } else if (std::holds_alternative<pre_vote_request>(m)) {
    note(event_kind::pre_vote_refused, from, event_reason::old_term);
    send(from, pre_vote_response{state_.term, false});
  } else if (std::holds_alternative<vote_request>(m)) {
    note(event_kind::vote_refused, from, event_reason::old_term);
    send(from, vote_response{state_.term, false});
  }
}

void fsm::send(const node_id& to, message m) {
  if (durability_.state_is_durable() || deliberately(bug::vote_before_durable)) {
    next_.messages.push_back({to, std::move(m)});
    return;
  }
  // Messages may get lost, so it is enough to keep the newest one of each kind for each receiver.
  for (auto& e : held_)
    if (e.to == to && e.body.index() == m.index()) {
      e.body = std::move(m);
      return;
    }
  held_.push_back({to, std::move(m)});
}

void fsm::set_hard_state(hard_state state) {
  TROUPE_ASSERT(state.term > state_.term || (state.term == state_.term && !state_.vote),
                "a vote is given once");
  state_ = std::move(state);
  durability_.set_state(state_);
  // Held messages belong to the old term or vote; drop them.
  held_.clear();
}

void fsm::persisted(std::uint64_t number, std::uint64_t state_number) {
  durability_.persisted(number, state_number);
  log_.evict(durability_.durable_index());
  if (!durability_.state_is_durable()) return;
  std::move(held_.begin(), held_.end(), std::back_inserter(next_.messages));
  held_.clear();
  if (std::holds_alternative<candidate_role>(role_))
    grant_own_vote();
  else if (auto* role = std::get_if<leader_role>(&role_))
    advance_commit(*role);
}

void fsm::applied(index_t index) {
  // During the installation of a snapshot, the state may already be that of the snapshot;
  // snapshot_installed() reports that. Count only the entries that were returned: if the snapshot is
  // rejected, they must not stay unapplied.
  apply_.applied(receiver_.installing() ? std::min(index, apply_.handed_index()) : index);
}

void fsm::append(entry e) {
  if (std::holds_alternative<leader_role>(role_))
    log_time_.stamped(e.leader_time_ms);
  else
    log_time_.received(e.leader_time_ms);
  log_.append(e);
  bool changes_members = e.kind == entry_kind::membership;
  durability_.append(std::move(e));
  if (auto* role = std::get_if<leader_role>(&role_); role && changes_members) sync_members(*role);
}

void fsm::commit_to(index_t index) {
  TROUPE_ASSERT(index <= log_.last_index(), "committed what is not in the log");
  commit_ = std::max(commit_, index);
}

void fsm::loaded(const load_request& request, std::vector<entry> entries) {
  if (!request.follower) {
    apply_.loaded(request, std::move(entries));
    return;
  }
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return;
  auto found = role->others.find(request.follower);
  if (found == role->others.end() || found->second.loading != request) return;
  auto& pr = found->second;
  pr.loading.reset();
  // A late answer to a request of an earlier term may contain entries that have been replaced since.
  bool ours = !entries.empty() && entries.front().index == request.lo;
  for (auto& e : entries)
    ours = ours && log_.matches(e.index, e.term);
  if (ours && pr.state == progress::mode::stream) pr.loaded = std::move(entries);
}

void fsm::load_failed(const load_request& request) {
  apply_.load_failed(request);
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return;
  auto found = role->others.find(request.follower);
  if (found == role->others.end() || found->second.loading != request) return;
  auto& pr = found->second;
  pr.loading.reset();
  if (pr.state != progress::mode::stream) return;
  // The entries are compacted, and snapshot_written() reports that sooner or later. Until then probe the
  // follower with the heartbeats.
  pr.become_probe(pr.match + 1);
  pr.probe_sent = true;
}

void fsm::snapshot_written(const snapshot_meta& meta, index_t first_kept) {
  if (meta.index < log_.snapshot().index) return;
  TROUPE_ASSERT(meta.index <= apply_.handed_index(), "a snapshot of what was not applied");
  log_.compact(meta, first_kept);
}

void fsm::unreachable(const node_id& peer) {
  if (auto* role = std::get_if<leader_role>(&role_)) {
    auto found = role->others.find(peer);
    if (found == role->others.end()) return;
    if (role->transferee == peer) role->transferee = {};
    auto& pr = found->second;
    if (pr.state == progress::mode::snapshot) {
      pr.transfer.state = snapshot_transfer::phase::idle;
    } else {
      pr.probe_again(log_.last_index());
      pr.probe_sent = true; // again at the next heartbeat
    }
  } else if (peer == leader_) {
    become_follower(state_.term, {});
    // The leader's process has probably ended, so campaign soon. If it has not, the pre-vote prevents an
    // election.
    election_.timeout = earliest_campaign();
  }
}

void fsm::restarted(const node_id& peer) {
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return;
  auto found = role->others.find(peer);
  if (found == role->others.end()) return;
  if (role->transferee == peer) role->transferee = {};
  if (deliberately(bug::believe_former_process)) return;
  found->second.restart(log_.last_index());
}

/// 0: no lease.
std::int64_t fsm::lease_us() const {
  return lease_length_us(limits_.lease_promise_us, limits_.lease_drift_permille);
}

output fsm::ready(std::int64_t clock_us) {
  TROUPE_ASSERT(limits_.lease_promise_us == 0 || clock_us > 0, "a lease without a clock");
  if (auto* role = std::get_if<leader_role>(&role_)) {
    serve_reads(*role, clock_us);
    replicate(*role);
    tell_transferee(*role);
    retire_if_removed();
  } else if (auto* role = std::get_if<follower_role>(&role_)) {
    answer_leader(*role);
  }
  next_.persist = durability_.next_batch();
  // While a snapshot is being installed, apply nothing: the snapshot replaces the state.
  if (!receiver_.installing()) apply_.fill(next_, log_, std::min(commit_, durability_.durable_index()));
  if (const auto* role = std::get_if<leader_role>(&role_)) evict_replicated(*role);
  report_leadership();
  // Moving leaves the vectors empty. Everything else is reset here, which costs less than a new output.
  output out = std::move(next_);
  next_.persist.reset();
  next_.store_chunk.reset();
  next_.leadership_changed = false;
  return out;
}

void fsm::note(event_kind kind, const node_id& peer, event_reason why, index_t index) {
  if (next_.events.size() < events_max) next_.events.push_back({kind, why, state_.term, peer, index});
}

void fsm::report_leadership() {
  next_.leadership_changed =
      reported_.role != role() || reported_.term != state_.term || reported_.leader != leader_;
  if (!next_.leadership_changed) return;
  reported_.role = role();
  reported_.term = state_.term;
  reported_.leader = leader_;
}

status fsm::get_status() const {
  status s;
  s.role = role();
  s.term = state_.term;
  s.leader = leader_;
  s.transferee = transferee();
  s.commit = commit_;
  s.applied = apply_.applied_index();
  s.first_index = log_.first_index();
  s.last_index = log_.last_index();
  s.durable_index = durability_.durable_index();
  s.members = log_.members();
  s.members_index = log_.members_index();
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return s;
  s.read_round = role->reads.newest();
  for (auto& [id, pr] : role->others) {
    bool snapshot = pr.state == progress::mode::snapshot;
    auto match = std::max(pr.match, pr.unproven);
    // A snapshot transfer that has not started yet will send the newest snapshot.
    auto sent = pr.transfer.index ? pr.transfer.index : log_.snapshot().index;
    // A member with a lost log is sent nothing.
    auto needs = pr.lost_log ? log_.last_index() : snapshot ? sent : match;
    s.followers.push_back({id, pr.voter, match, pr.ticks_since_contact, snapshot, pr.rounds.keeps_up,
                           pr.round_acknowledged, needs + 1, pr.lost_log});
  }
  return s;
}

} // namespace troupe::raft
