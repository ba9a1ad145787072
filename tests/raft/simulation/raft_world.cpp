#include "tests/raft/simulation/raft_world.hpp"

#include "raft/bootstrap.hpp"
#include "raft/lease.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft::simulation {

namespace {

constexpr std::uint64_t stormy_time = 250;
constexpr std::uint64_t calm_time_max = 400;
constexpr std::size_t joiners = 2;
/// The time in which a leader must detect that a follower lost entries, and for which it is checked after
/// that.
constexpr std::uint64_t found_out_within = 80;

/// Small enough to reach every limit.
settings small_limits() {
  settings s;
  s.election_ticks_min = 8;
  s.election_ticks_max = 16;
  s.heartbeat_ticks = 2;
  s.append_bytes_max = 400;
  s.inflight_messages_max = 4;
  s.inflight_bytes_max = 1200;
  s.tail_bytes_max = 900;
  s.uncommitted_bytes_max = 3000;
  s.unapplied_bytes_max = 700;
  s.pending_reads_max = 12;
  s.read_rounds_max = 2;
  s.snapshot_chunk_bytes = 64;
  return s;
}

/// The longest possible leases. Ticks are never late here, so the two extra ticks of ticks_lasting() are
/// taken back.
void use_leases(settings& s) {
  constexpr std::int64_t units = lease_promise_max_us / unit_us;
  s.lease_promise_us = lease_promise_max_us;
  s.lease_drift_permille = 1'000'000 / world::slowest_clock_allowed - 1'000;
  s.tick_us = (lease_promise_max_us + units - 3) / (units - 2);
}

} // namespace

world::world(std::uint64_t seed, coverage& seen, unsigned slowest_clock)
    : dice_(seed), slowest_clock_(slowest_clock), seen_(seen), limits_(small_limits()) {
  choose_faults();
  use_leases(limits_);
  if (!is_control() && one_in(2)) limits_.lease_promise_us = 0;
  settings_differ_ = one_in(2);
  bool large = one_in(2);
  build_cluster(large ? 5 : 3, one_in(4));
}

void world::choose_faults() {
  network::weather w;
  w.delay_max = static_cast<unsigned>(one_in(2) ? dice_.between(0, 1) : dice_.between(2, 6));
  if (one_in(2)) w.lost_permille = static_cast<unsigned>(dice_.between(1, 250));
  if (one_in(2)) w.repeated_permille = static_cast<unsigned>(dice_.between(1, 200));
  network_.set(w);
  if (one_in(2)) rate_.crash = static_cast<unsigned>(dice_.between(15, 100));
  if (one_in(2)) rate_.part = static_cast<unsigned>(dice_.between(15, 80));
  if (one_in(2)) rate_.transfer_leadership = static_cast<unsigned>(dice_.between(10, 60));
  if (one_in(2)) rate_.change = static_cast<unsigned>(dice_.between(2, 30));
  if (one_in(2)) rate_.compact = static_cast<unsigned>(dice_.between(5, 40));
  if (one_in(5)) rate_.forget = 60;
}

/// A node may restart with other time-outs than the other nodes.
settings world::settings_at_start() {
  auto s = limits_;
  if (!settings_differ_) return s;
  s.election_ticks_min = static_cast<unsigned>(dice_.between(s.election_ticks_min, 2 * s.election_ticks_min));
  s.election_ticks_max = 2 * s.election_ticks_min;
  return s;
}

void world::build_cluster(std::size_t size, bool with_learner) {
  members_.cluster = cluster_id{1, 1};
  for (std::size_t i = 1; i <= size; ++i) {
    auto name = "n" + std::to_string(i);
    bool voter = !(with_learner && i == size);
    members_.members.push_back({node_id{name}, storage_id{1, i}, name + ":7000", name + ":8000", voter});
  }
  image first{first_hard_state(), index_t{0}, {first_entry(members_)}, {}, {}};
  surroundings around{dice_, seen_, check_,
                      [this](const node_id& from, envelope e) {
                        observe(e.body);
                        network_.send(now_, {from, e.to, std::move(e.body)}, dice_, seen_);
                      },
                      [this](const membership& members) {
                        std::vector<const disk*> disks;
                        for (auto& m : members.members)
                          if (m.voter) disks.push_back(&find(m.id)->files());
                        return disks;
                      },
                      [this] { return now_; }, [this] { return settings_at_start(); }, slowest_clock_,
                      // In the control all clocks are slow, so that too long leases are not rare.
                      is_control() ? slowest_clock_ : 1200};
  persist_batch bootstrap{0, first.state, {}, first.entries};
  for (auto& m : members_.members) {
    check_.persisting(m.id, bootstrap, image{}, false);
    nodes_.push_back(std::make_unique<node>(m.id, first, around));
  }
  // These nodes are not members yet.
  for (std::size_t i = size + 1; i <= size + joiners; ++i)
    nodes_.push_back(std::make_unique<node>(node_id{"n" + std::to_string(i)}, image{}, around));
}

void world::run() {
  for (auto& n : nodes_)
    n->start();
  while (now_ < stormy_time || lossy_) {
    pass_time(false);
    if (lossy_ && !watch_lossy()) return;
  }
  recover_and_settle();
}

void world::pass_time(bool calm) {
  ++now_;
  if (!calm) strike();
  for (auto& n : nodes_)
    if (n->alive() && (calm || n->clock_runs()))
      n->tick(static_cast<std::int64_t>(now_ * 25 + dice_.between(0, 60)));
  deliver();
  if (!calm) use();
  for (auto& n : nodes_)
    if (n->alive()) n->work(calm);
  if (!lossy_)
    for (auto& n : nodes_)
      require(n->take_lost_logs().empty(), "a sound disk is blamed");
  bool has_leader = leading() != nullptr;
  if (had_leader_ && !has_leader) seen_.reached("leader lost its quorum");
  had_leader_ = has_leader;
}

void world::strike() {
  if (now_ < no_faults_until_) return;
  for (auto& n : nodes_) {
    if (n->alive()) {
      if (one_in(rate_.crash)) {
        n->crash();
        if (one_in(2)) tell_unreachable(n->id(), false);
      }
    } else if (one_in(rate_.restart)) {
      seen_.reached("restart");
      start(*n);
    }
  }
  if (one_in(rate_.part)) {
    std::set<node_id> side;
    for (auto& n : nodes_)
      if (one_in(2)) side.insert(n->id());
    auto* l = leading();
    bool isolate_leader = l && (is_control() || one_in(2));
    if (isolate_leader) {
      side = {l->id()};
      if (!is_control() && one_in(2)) l->stall_disk(60);
      if (is_control() || one_in(2)) {
        // No other faults while the others elect a new leader and the old one has not stepped down.
        l->slow_clock();
        no_faults_until_ = now_ + 50;
      }
    }
    network_.part(side);
    if (isolate_leader || one_in(2))
      for (auto& id : side)
        tell_unreachable(id, true);
  }
  if (now_ >= no_faults_until_ && one_in(rate_.heal)) network_.heal();
  for (auto& n : nodes_)
    if (n->alive() && one_in(rate_.compact)) n->snapshot();
  if (one_in(rate_.forget)) lose_entries();
}

/// Starts a node with new connections, and tells the others that it is a new process.
void world::start(node& n) {
  network_.disconnect(n.id());
  n.start();
  for (auto& other : nodes_)
    if (other.get() != &n && other->alive()) other->peer_restarted(n.id());
}

/// The disk of a follower loses entries that the follower had acknowledged to the present leader. There are
/// no other faults until this leader has detected it, because no other node can.
void world::lose_entries() {
  auto* l = leading();
  if (!l) return;
  for (auto& f : l->core().get_status().followers) {
    auto* n = find(f.id);
    if (!n->alive() || f.match.value < 2) continue;
    n->crash();
    auto least = std::max(n->files().durable().before, n->files().durable().snapshot.index).value + 1;
    bool lost = least < f.match.value && n->forget_after(index_t{dice_.between(least, f.match.value - 1)});
    start(*n);
    if (!lost) continue;
    network_.heal();
    seen_.reached("durable entries lost");
    lossy_ = lossy_follower{n, l, l->core().term(), f.match, now_};
    no_faults_until_ = now_ + 2 * found_out_within;
    return;
  }
}

/// Checks that the leader detects the lost entries. False: the history ends here, because a later leader does
/// not know of them and need not be correct.
bool world::watch_lossy() {
  auto& [who, leader, term, acknowledged, since, found] = *lossy_;
  for (auto& n : nodes_)
    if (n->alive() && n->core().term() > term) return false;
  if (leader->core().role() != role_kind::leader || !leader->core().members().find(who->id())) return false;
  for (auto& lost : leader->take_lost_logs()) {
    require(lost.member_id == who->id() && lost.acknowledged >= acknowledged, "a sound disk is blamed");
    found = true;
    seen_.reached("lost entries found out");
  }
  require(found || now_ < since + found_out_within, "a follower that lost entries is not found out");
  return now_ < since + 2 * found_out_within - 1;
}

void world::tell_unreachable(const node_id& lost, bool both) {
  for (auto& n : nodes_) {
    if (n->id() == lost || !n->alive() || (both && !network_.parted(n->id(), lost))) continue;
    n->unreachable(lost);
    if (auto* other = find(lost); both && other->alive()) other->unreachable(n->id());
  }
}

void world::use() {
  auto& n = *nodes_[dice_.between(0, nodes_.size() - 1)];
  if (n.alive() && one_in(3)) n.read(next_read_++);
  for (auto& l : nodes_) {
    if (!l->alive() || l->core().role() != role_kind::leader) continue;
    if (l.get() != leading()) seen_.reached("read at a leader that was replaced");
    l->read(next_read_++);
    if (one_in(rate_.transfer_leadership))
      l->transfer_leadership(one_in(2) ? node_id{} : nodes_[dice_.between(0, nodes_.size() - 1)]->id());
    if (one_in(rate_.change)) change_members(*l);
    if (one_in(3)) continue;
    std::vector<proposal> batch(dice_.between(1, 3));
    for (auto& p : batch) {
      p.from = {incarnation_t{1}, next_proposal_++};
      p.payload = blob{std::string(dice_.between(0, 150), 'x')};
    }
    // Leader time must not decrease when the clock does.
    l->propose(std::move(batch), static_cast<std::int64_t>(now_ * 25 + dice_.between(0, 500)));
  }
}

/// Adds a node that is no member, promotes a learner, or removes a member, mostly if two voters remain.
/// Removed nodes may be added again.
void world::change_members(node& leader) {
  auto members = leader.core().get_status().members;
  auto voters =
      std::count_if(members.members.begin(), members.members.end(), [](auto& m) { return m.voter; });
  auto at = dice_.between(0, nodes_.size() - 1);
  auto& chosen = *nodes_[at];
  auto* m = members.find(chosen.id());
  auto address = chosen.id().name + ":7000";
  if (!m)
    leader.change(add_learner{{chosen.id(), storage_id{1, at + 1}, address, address, false}});
  else if (!m->voter && !one_in(6))
    leader.change(promote_learner{m->id});
  else if (!m->voter || voters > 2 || one_in(4))
    leader.change(remove_member{m->id});
}

void world::deliver() {
  for (auto& p : network_.due(now_)) {
    auto* to = find(p.to);
    if (to->alive()) to->receive(p.from, std::move(p.body));
  }
}

/// Counts rare messages.
void world::observe(const message& m) {
  if (auto* r = std::get_if<pre_vote_response>(&m); r && !r->granted) seen_.reached("pre-vote refused");
  if (auto* r = std::get_if<vote_response>(&m); r && !r->granted) seen_.reached("vote refused");
  if (auto* r = std::get_if<append_response>(&m); r && !r->accepted && r->index.value != 0) {
    seen_.reached("append refused");
    if (r->hint_index + 1 < r->index) seen_.reached("back-tracked over more than one entry");
  }
}

/// Without faults the cluster elects a leader and accepts a proposal, and all nodes reach the same state.
void world::recover_and_settle() {
  network_.heal();
  network_.set({0, 0, 1});
  for (auto& n : nodes_)
    if (!n->alive()) start(*n);
  auto deadline = now_ + calm_time_max;
  index_t goal;
  while (now_ < deadline) {
    pass_time(true);
    auto* l = leading();
    if (l && goal.value == 0 &&
        l->propose({proposal{entry_kind::command, {}, blob{"after the storm"}}}, 0) == refusal::none) {
      goal = l->core().last_index();
      l->read(next_read_++);
    }
    if (goal.value != 0 && check_.committed() >= goal && settled()) break;
  }
  require(settled(), "liveness: the cluster does not come to rest after all faults have ended");
  for (auto& m : leading()->core().get_status().members.members)
    if (!m.voter) seen_.reached("learner caught up");
}

bool world::settled() {
  auto goal = check_.committed();
  auto* l = leading();
  if (!l || l->core().last_index() != goal) return false;
  for (auto& m : l->core().get_status().members.members) {
    auto* n = find(m.id);
    if (n->applied() != goal || n->has_open_reads()) return false;
  }
  return true;
}

node* world::find(const node_id& id) {
  for (auto& n : nodes_)
    if (n->id() == id) return n.get();
  return nullptr;
}

node* world::leading() {
  node* newest = nullptr;
  for (auto& n : nodes_)
    if (n->alive() && n->core().role() == role_kind::leader &&
        (!newest || newest->core().term() < n->core().term()))
      newest = n.get();
  return newest;
}

} // namespace troupe::raft::simulation
