#pragma once

// The consensus core: Raft (Ongaro & Ousterhout 2014, extended version; Ongaro's dissertation) as a pure
// state machine.
//
// The driver reports events with the member functions, then calls ready() and carries out its output. Nothing
// else returns work for the driver. Several events before one ready() give larger batches. There is no clock,
// disk, network, thread or randomness inside: the driver provides ticks, results, messages and a seed.
//
// Implemented: election (§5.2, §5.4.1 of the paper) with pre-vote (dissertation §9.6) and
// check-quorum (§6.2); replication (§5.3) with bounded pipelining and back-tracking by term; commit rule of
// §5.4.2; leadership transfer (dissertation §3.10); changes of the membership, one member at a time (§4.1,
// §4.2); the no-op of a new leader; linearizable reads in numbered rounds (dissertation §6.4) or by leader
// lease (§6.4.1); snapshots in chunks (§7); asynchronous persistence: a leader sends entries while it writes
// them, and counts its own copy only when it is durable (dissertation §10.2.1).
//
// Guarantees:
//  * No message is returned before the terms, votes and entries that it relies on are durable.
//  * Entries are returned to be applied once, in order, and only if they are committed and durable here.
//  * A read gets a committed index from a node that was still the leader after the read had arrived.
//  * Results from the driver may come late; outdated ones are ignored.
//
// Not thread-safe; one owner. Broken invariants abort (base/assert.hpp).

#include "raft/apply_queue.hpp"
#include "raft/durability.hpp"
#include "raft/log.hpp"
#include "raft/log_clock.hpp"
#include "raft/membership.hpp"
#include "raft/output.hpp"
#include "raft/random.hpp"
#include "raft/recovered.hpp"
#include "raft/roles.hpp"
#include "raft/rpc.hpp"
#include "raft/settings.hpp"
#include "raft/snapshot_receiver.hpp"

namespace troupe::raft {

class fsm {
public:
  /// `from_disk` must be durable. If it is empty, this node has just been added to a cluster. `seed` should
  /// differ between all processes of all nodes. A single voter starts its own election here; the first
  /// ready() returns the hard state to persist for it.
  fsm(const settings& limits, node_id self, const recovered& from_disk, std::uint64_t seed);

  /// One tick has passed. `clock_ms`, here and below: milliseconds of a clock that never jumps
  /// (CLOCK_MONOTONIC); its zero has no meaning. Used only for leader_time_ms of entries
  /// (raft/log_clock.hpp).
  void tick(std::int64_t clock_ms);
  /// A message has arrived. The driver must have checked that the sender belongs to this cluster; it need not
  /// be a member. Messages of past terms are dropped or answered with the present term.
  void step(const node_id& from, message m);
  /// Accepts or refuses the whole batch. An accepted batch becomes consecutive entries. Memberships are not
  /// allowed. `forwarded_by`: the follower whose clients wait for the entries; it learns of their commit at
  /// once.
  refusal propose(std::vector<proposal> batch, std::int64_t clock_ms, const node_id& forwarded_by = {});
  /// Starts a leadership transfer to `to`, or if that is empty, to the voter with the longest log
  /// (dissertation §3.10). Meanwhile proposals are refused. If there is no new leader after
  /// settings::election_ticks_min, this one goes on.
  transfer_outcome transfer_leadership(const node_id& to);
  /// Adds, promotes, moves or removes one member. The new membership is a log entry and in effect as soon as
  /// it is appended.
  change_refusal change_membership(const membership_change& change, std::int64_t clock_ms);
  /// Starts linearizable reads. Each id is returned once, in output::reads or output::reads_failed.
  void read(std::vector<std::uint64_t> ids);

  /// All batches up to `number` are durable, and the hard states of all batches up to `state_number`. 0: none
  /// is.
  void persisted(std::uint64_t number, std::uint64_t state_number = 0);
  /// All entries up to `index` that ready() has returned in output::apply are applied.
  void applied(index_t index);

  /// The result of a load_request: contiguous entries from request.lo on, at least one, none after
  /// request.hi.
  void loaded(const load_request& request, std::vector<entry> entries);
  /// The requested entries no longer exist because the log was compacted.
  void load_failed(const load_request& request);

  /// A snapshot of the local state is durable, and the log before `first_kept` was or will be removed. The
  /// entry meta.index is applied; first_kept <= meta.index + 1.
  void snapshot_written(const snapshot_meta& meta, index_t first_kept);
  /// The result of a snapshot_request: bytes of the snapshot `meta` from request.offset on, or from 0 if
  /// `meta` is not the requested snapshot.
  void snapshot_chunk(const snapshot_request& request, const snapshot_meta& meta, std::uint64_t total_size,
                      std::string bytes, bool done);

  /// The chunk of the incoming snapshot that ends at `next_offset` is stored. Not to be called for the last
  /// chunk.
  void chunk_stored(const snapshot_meta& meta, std::uint64_t next_offset);
  /// The incoming snapshot is installed: it is the newest durable one, the state is that of meta.index, and
  /// the log on disk is empty and continues at meta.index + 1. leader_time_ms is the largest leader time in
  /// the state.
  void snapshot_installed(const snapshot_meta& meta, std::int64_t leader_time_ms = 0);
  /// The incoming snapshot cannot be verified or stored. State and log are unchanged.
  void snapshot_rejected(const snapshot_meta& meta);

  /// The link to this node is down. Messages to it may be lost.
  void unreachable(const node_id& peer);
  /// The node now runs as a new process, with the storage id that the newest membership names. From now on
  /// step() must not get messages of the former process.
  void restarted(const node_id& peer);

  /// A reluctant node accepts no transfer, and campaigns only when the others have had several time-outs to
  /// elect a leader. It may be the only one whose log can win.
  void set_reluctant(bool reluctant) { reluctant_ = reluctant; }

  /// Everything that the driver has to do since the last call. With settings::lease_promise_us, `clock_us` is
  /// the time of a clock that goes on while the process or the machine is suspended (CLOCK_BOOTTIME). It must
  /// be read after all reported events had arrived.
  output ready(std::int64_t clock_us = 0);

  /// Copies the membership; the functions below do not.
  status get_status() const;
  /// Copies both memberships.
  known_members get_known_members() const;
  role_kind role() const { return static_cast<role_kind>(role_.index()); }
  term_t term() const { return state_.term; }
  /// Empty: unknown.
  const node_id& leader() const { return leader_; }
  /// The target of the present leadership transfer; empty: there is none.
  node_id transferee() const;
  /// The last chunk of a snapshot has gone to the driver, which has not reported the outcome yet.
  bool installs_snapshot() const { return receiver_.installing(); }
  index_t commit() const { return commit_; }
  /// The newest membership, committed or not. Valid until the next event.
  const membership& members() const { return log_.members(); }
  /// The entry with members().
  log_position members_at() const;
  index_t last_index() const { return log_.last_index(); }
  index_t durable_index() const { return durability_.durable_index(); }
  /// Log time now, in milliseconds: what the next entry gets if this node leads.
  std::int64_t log_time_ms() const { return log_time_.now(); }

private:
  // fsm.cpp
  bool settle_terms(const node_id& from, const message& m);
  void answer_past_term(const node_id& from, const message& m);
  void send(const node_id& to, message m);
  void set_hard_state(hard_state state);
  void append(entry e);
  void commit_to(index_t index);
  void report_leadership();
  void note(event_kind kind, const node_id& peer = {}, event_reason why = event_reason::none,
            index_t index = {});

  // election.cpp
  void become_follower(term_t term, node_id leader);
  void follow(const node_id& leader);
  void campaign();
  void become_candidate(bool transferred);
  void become_leader();
  void grant_own_vote();
  void restart_election_timer();
  bool is_voter(const node_id& id) const;
  bool is_quorum(const std::set<node_id>& granted) const;
  bool hears_leader() const;
  bool may_elect() const { return promise_ticks_ == 0; }
  void extend_promise(std::uint32_t length_us);
  unsigned earliest_campaign();
  std::int64_t lease_us() const;
  bool is_up_to_date(index_t last_index, term_t last_term) const;
  void answer(const node_id& from, const pre_vote_request& m);
  void answer(const node_id& from, const vote_request& m);
  void step(pre_candidate_role& role, const node_id& from, pre_vote_response& m);
  void step(pre_candidate_role& role, const node_id& from, vote_response& m);
  void step(candidate_role& role, const node_id& from, vote_response& m);

  // follower.cpp
  void step(follower_role& role, const node_id& from, append_request& m);
  void step(follower_role& role, const node_id& from, install_snapshot& m);
  void step(follower_role& role, const node_id& from, read_index_response& m);
  void refuse_append(const node_id& from, const follower_role& role, const append_request& m);
  bool contradicts_commit(index_t index, term_t term) const;
  bool contradicts_commit(const append_request& m) const;
  bool reports_contradiction(follower_role& role, bool is_contradicted);
  bool append_missing(append_request& m);
  void answer_installed(index_t snapshot_index);
  void answer_leader(follower_role& role);
  /// Candidates follow a leader of their own term.
  template <class Role, class Message>
  void follow_and_step(Role&, const node_id& from, Message& m) {
    become_follower(state_.term, from);
    step(std::get<follower_role>(role_), from, m);
  }
  void step(pre_candidate_role& role, const node_id& from, append_request& m) {
    follow_and_step(role, from, m);
  }
  void step(candidate_role& role, const node_id& from, append_request& m) { follow_and_step(role, from, m); }
  void step(pre_candidate_role& role, const node_id& from, install_snapshot& m) {
    follow_and_step(role, from, m);
  }
  void step(candidate_role& role, const node_id& from, install_snapshot& m) {
    follow_and_step(role, from, m);
  }

  // leader.cpp
  void step(leader_role& role, const node_id& from, append_request& m);
  void step(leader_role& role, const node_id& from, append_response& m);
  void step(leader_role& role, const node_id& from, install_snapshot_response& m);
  void step(leader_role& role, const node_id& from, read_index_request& m);
  void matched(leader_role& role, progress& pr, index_t index);
  bool is_unsent(const leader_role& role, const progress& pr, index_t index) const;
  void found_ahead(const node_id& replica, progress& pr);
  void refused(progress& pr, const append_response& m);
  void check_proof(leader_role& role, const node_id& from, progress& pr, const append_response& m);
  void advance_commit(leader_role& role);
  void serve_reads(leader_role& role, std::int64_t clock_us);
  void answer_reads(std::vector<read_group> groups, index_t index);
  void tick_leader(leader_role& role);
  bool has_contact_with_quorum(const leader_role& role) const;
  template <class Value>
  Value reached_by_quorum(const leader_role& role, Value own, Value progress::*member) const;

  // leadership_transfer.cpp
  void step(follower_role&, const node_id& from, timeout_now&);
  node_id best_transferee(const leader_role& role) const;
  bool is_heard(const progress& pr) const;
  void tick_transfer(leader_role& role);
  void tell_transferee(leader_role& role);

  // reconfiguration.cpp
  bool hears_quorum_of(const leader_role& role, const membership& members) const;
  void sync_members(leader_role& role);
  void retire_if_removed();
  bool may_campaign() const;
  bool is_this_node(const member* m) const;

  // replication.cpp
  void replicate(leader_role& role);
  void evict_replicated(const leader_role& role);
  void send_probe(const leader_role& role, const node_id& to, progress& pr);
  bool needs_commit(const progress& pr) const;
  void ask_for_proof(const leader_role& role, const node_id& to, progress& pr);
  void stream(const leader_role& role, const node_id& to, progress& pr);
  void push_snapshot(const node_id& to, progress& pr);
  std::vector<entry> next_entries(const node_id& to, progress& pr);
  void send_append(const leader_role& role, const node_id& to, progress& pr, index_t previous,
                   std::vector<entry> entries, bool acknowledge);
  void send_append(const leader_role& role, const node_id& to, progress& pr, log_position previous,
                   std::vector<entry> entries, bool acknowledge);

  /// Drops all other messages: they are late answers to a former role of this node.
  template <class Role, class Message>
  void step(Role&, const node_id& from, Message& m);

  const settings limits_;
  const node_id self_;
  const storage_id storage_; ///< none: only node ids are compared
  random random_;

  hard_state state_;
  node_id leader_; ///< of state_.term; empty: unknown
  role_state role_;
  log log_;
  durability durability_;
  apply_queue apply_;
  snapshot_receiver receiver_;
  read_index_requests read_index_requests_;
  index_t commit_; ///< known to be committed; never above log_.last_index()
  log_clock log_time_;
  struct {
    unsigned ticks = 0;   ///< since this node last heard a leader, voted or campaigned
    unsigned timeout = 0; ///< campaign when `ticks` reaches it
    bool is_first = true; ///< This process has not known a leader yet.
  } election_;
  unsigned promise_ticks_ = 0; ///< until a lease promise expires: no votes and no campaigns before
  bool reluctant_ = false;
  std::vector<envelope> held_; ///< until the hard state is durable; at most one a receiver and kind
  output next_;                ///< the next result of ready()
  status reported_;            ///< role, term and leader as of the previous ready()
};

} // namespace troupe::raft
