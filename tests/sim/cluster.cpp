#include "tests/sim/cluster.hpp"

#include "raft/lease.hpp"
#include "tests/actors/search_samples.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

/// With leases, the largest permitted difference in speed between the fastest and the slowest clock.
constexpr std::int64_t lease_slowest_permille = 950;
constexpr std::int64_t lease_fastest_permille = 1'050;
constexpr unsigned lease_drift_permille = 110;

/// Small limits, so that histories reach each of them, and snapshots, new segments and loads from disk come
/// often.
raft::settings core_settings(dice& random, bool tight) {
  raft::settings s;
  s.election_ticks_min = 10;
  s.election_ticks_max = 20;
  s.heartbeat_ticks = 2;
  s.append_bytes_max = 4'000;
  s.inflight_messages_max = 8;
  s.inflight_bytes_max = 16'000;
  s.tail_bytes_max = random.one_in(2) ? 4'000 : 60'000;
  s.uncommitted_bytes_max = tight ? 6'000 : 200'000;
  s.unapplied_bytes_max = 8'000;
  s.pending_reads_max = tight ? 4 : 1'000;
  s.read_rounds_max = 2;
  s.snapshot_chunk_bytes = random.one_in(2) ? 4'000 : 24'000;
  return s;
}

/// With these, the few keys of a history make reads go in steps, entries go to the side worker, writes queue
/// by their work, and the indexer fall behind.
void choose_tiny_budgets(node_plan& p, dice& random) {
  using works = std::vector<storage::work_t>;
  using sizes = std::vector<std::size_t>;
  p.storage.read_work = random.pick(works{1, 100, 1'000});
  p.storage.read_steps = random.pick(sizes{1, 4});
  p.storage.apply_work = random.pick(works{1, 3'000, 20'000});
  p.has_side_worker = random.one_in(2);
  p.raft.write_work = {random.pick(works{1'000, 250'000}), random.pick(works{30'000, 20'000'000})};
  p.indexer.pull_changes = random.pick(sizes{1, 4, 64});
  p.indexer.scan_bytes = random.pick(sizes{1, 2'000});
  p.indexer.step_bytes = random.pick(sizes{1, 500});
  p.indexer.backlog.bytes_max = random.pick(sizes{300, 2'000, 1u << 20});
}

} // namespace

cluster::cluster(surroundings& around, const scenario& plan) : around_(around), scenario_(plan) {
  auto& random = around_.random;
  raft_.core = core_settings(random, plan.tight);
  raft_.tick_ms = 50;
  raft_.core.tick_us = raft_.tick_ms * 1'000;
  raft_.core.lease_drift_permille = lease_drift_permille;
  if (plan.leases)
    raft_.core.lease_promise_us = raft::lease_promise_us(raft_.core.election_ticks_min, raft_.core.tick_us);
  if (plan.holders != 0) {
    // As node/actor_specs.cpp sets them. Elsewhere clocks that jump may end sessions.
    raft_.core.log_time_step_ms = raft_.tick_ms * 3 / 2 + 1;
    raft_.expiry_delay_ms = raft_.core.log_time_step_ms;
  }
  time_outs_differ_ = plan.leases && random.one_in(2);
  raft_.snapshots.log_entries = random.pick(std::vector<std::uint64_t>{15, 40, 120, 1'000});
  raft_.snapshots.keep_entries = random.pick(std::vector<std::uint64_t>{2, 10, 30});
  raft_.snapshots.heard_ticks_max = 20; // so that a node that was away needs a snapshot
  raft_.history.keep_ms = 4'000;
  raft_.history.keep_revisions = random.one_in(2) ? 20 : 1'000;
  raft_.unix_ms = [&around] { return around.unix_ms(); };
  raft_.verify_every_ms = 2'000;
  raft_.allows_read_replicas = raft_.core.expects_read_replicas = plan.replicas != 0;
  raft_.read_replica_absence_ms = 2'500; // so that some faults outlast it
  if (plan.archives) raft_.backup = {"/target", archive_observer::log_every_ms, std::uint64_t{1} << 30};
  if (plan.tight) {
    raft_.writes_max = 4;
    raft_.reads_max = 4;
    raft_.searches_max = 2;
  }
  calm_.delay_max_ms = random.pick(std::vector<std::int64_t>{0, 2, 8});
  // Set from the start: a client whose write has an unknown outcome must not repeat a request that a later
  // clock jump would turn into a new one.
  may_forget_ = plan.faults.contains("clock") && random.one_in(2);
  std::vector<std::string> names;
  auto size = random.pick(plan.sizes);
  for (std::int64_t i = 1; i <= size + plan.joiners + plan.replicas; ++i)
    names.push_back("n" + std::to_string(i));
  std::vector<std::string> founders{names.begin(), names.begin() + size};
  const std::size_t members = names.size();
  if (plan.faults.contains("copied_folder")) names.push_back("twin");
  for (std::size_t i = 0; i < members; ++i) {
    auto of_node = plan_of(names[i], names, founders);
    of_node.is_read_replica = std::cmp_greater_equal(i, size + plan.joiners);
    nodes_.push_back(std::make_unique<node>(around_, std::move(of_node)));
  }
  if (names.size() > members) copy_ = std::make_unique<node>(around_, plan_of(names.back(), names, founders));
  for (auto i = founders.size(); i < nodes_.size(); ++i)
    nodes_[i]->replace_disk();
  admin_ = around_.actors.listener([this](caf::message m) {
    if (m.size() == 0 || !m.match_element<answer_batch>(0)) return;
    for (auto& a : m.get_as<answer_batch>(0).answers) {
      if (std::holds_alternative<transfer_result>(a.body)) around_.reached("leadership transferred");
      if (auto* m = std::get_if<member_result>(&a.body); m && m->changed) around_.reached("members changed");
      if (std::holds_alternative<snapshot_result>(a.body)) around_.reached("snapshot asked for was written");
    }
  });
  around_.wires.watch = [this](unsigned from, unsigned to, const raft::message& m) {
    around_.check.sending(node_at(from).name(), node_at(to).name(), m);
  };
  around_.actors.turn_ended = [this](stage::player& p) { node_at(p.owner).turn_ended(p); };
}

cluster::~cluster() {
  around_.actors.turn_ended = [](stage::player&) {};
  if (copy_) copy_->kill(crash_mode::keep_all);
  for (auto& n : nodes_)
    n->kill(crash_mode::keep_all);
}

node_plan cluster::plan_of(const std::string& name, const std::vector<std::string>& names,
                           const std::vector<std::string>& founders) {
  auto& random = around_.random;
  node_plan p;
  p.name = name;
  p.names = names;
  p.founders = founders;
  if (random.one_in(2)) p.reserve_bytes = 128u << 10;
  p.raft = raft_;
  p.storage.events_work = 3; // so that looking for old changes takes many turns
  if (!random.one_in(4)) choose_tiny_budgets(p, random);
  p.endpoint.bounds = {4'096, 1u << 20, 2u << 20};
  if (scenario_.tight) p.endpoint.client_requests_max = 2;
  if (scenario_.searches) p.model = test::test_model();
  if (scenario_.leases)
    p.clock_permille = random.between(lease_slowest_permille, lease_fastest_permille);
  else
    p.clock_permille = random.one_in(3) ? random.between(750, 1'300) : random.between(990, 1'010);
  if (scenario_.upgrades) p.raft.build.known_level = p.raft.build.floor = version_before;
  p.sync_ms_max = random.pick(std::vector<std::int64_t>{0, 2, 10, 40});
  return p;
}

node* cluster::leader() {
  node* best = nullptr;
  term_t term;
  for (auto& n : nodes_) {
    if (!n->answers()) continue;
    auto s = n->status();
    if (s.role == node_role::leader && s.term > term) best = n.get(), term = s.term;
  }
  return best;
}

std::vector<node*> cluster::members() {
  std::vector<node*> out;
  auto* l = leader();
  if (!l) return out;
  auto status = l->status();
  for (auto& m : status.members)
    for (auto& n : nodes_)
      if (n->name() == m.id.name) out.push_back(n.get());
  return out;
}

std::int64_t cluster::fastest_clock() const {
  std::int64_t fastest = 0;
  for (auto& n : nodes_)
    fastest = std::max(fastest, n->clock_permille());
  return fastest;
}

std::int64_t cluster::clock_of_leader(term_t term) const {
  for (auto& n : nodes_)
    if (n->name() == around_.check.leader_of(term)) return n->clock_permille();
  return fastest_clock();
}

node* cluster::any_running() {
  std::vector<node*> able;
  for (auto& n : nodes_)
    if (n->answers()) able.push_back(n.get());
  return able.empty() ? nullptr : around_.random.pick(able);
}

node* cluster::victim() {
  if (auto* l = leader(); l && around_.random.one_in(2)) return l;
  return any_running();
}

void cluster::start() {
  around_.wires.set(calm_);
  for (auto& n : nodes_)
    if (draw_time_outs(*n); !n->start())
      around_.check.violated(n->name() + " does not start: " + n->refused()->why);
}

void cluster::after(std::int64_t low, std::int64_t high, calendar::action what) {
  around_.time.in(around_.random.between(low, high), [this, storm = storm_, what = std::move(what)] {
    if (storm == storm_) what();
  });
}

void cluster::begin_faults() {
  ++storm_;
  for (auto& [kind, mean] : scenario_.faults)
    if (mean != 0 && !around_.random.one_in(3)) schedule(kind, mean);
}

void cluster::schedule(const std::string& kind, std::int64_t mean) {
  around_.time.in(around_.random.about(mean), [this, kind, mean, storm = storm_] {
    if (storm != storm_) return;
    strike(kind);
    schedule(kind, mean);
  });
}

void cluster::end_faults() {
  ++storm_;
  around_.say("all faults end");
  around_.wires.heal();
  around_.wires.set({});
  around_.archive.repair_target();
  for (auto& n : nodes_) {
    repair(*n);
    n->disk.power_off_after(fault_file_system::unlimited);
    n->slow_down(0);
    n->pause(false);
    if (!n->runs()) start_again(*n);
  }
  mend_members();
}

void cluster::abandon() {
  ++storm_;
  for (auto& n : nodes_)
    n->kill(crash_mode::drop_unsynced);
}

/// Repairs the disk, as an operator does who replaces a cable, frees space or restores a file.
void cluster::repair(node& n) {
  n.disk.heal();
  n.disk.set_capacity(fault_file_system::unlimited);
  if (rotten_ == &n) {
    auto there = n.disk.files();
    // Newest first: the content stored with a bit was read after that flip and those before it.
    for (auto bit = rotten_bits_.rbegin(); bit != rotten_bits_.rend(); ++bit) {
      auto& b = *bit;
      if (std::find(there.begin(), there.end(), b.path) == there.end()) continue;
      // Skipped when the node has meanwhile written another file in its place.
      auto content = n.disk.content(b.path);
      bool same = b.path.ends_with(".snap") ? content == b.content
                                            : content.compare(0, b.content.size(), b.content) == 0;
      if (same) n.disk.flip_bit(b.path, b.offset, b.bit);
    }
    rotten_bits_.clear();
    rotten_ = nullptr;
  }
}

void cluster::crash(node& n, crash_mode mode) {
  around_.say(n.name() + " is killed");
  n.kill(mode);
  restart_later(n);
}

void cluster::restart_later(node& n) {
  auto low = around_.random.one_in(4) ? 1'500 : 20;
  after(low, low * 20 > 5'000 ? 5'000 : 800, [this, &n] {
    if (!n.runs()) start_again(n);
  });
}

/// New settings reach the nodes one by one, as while a changed cluster file is rolled out.
void cluster::draw_time_outs(node& n) {
  if (!time_outs_differ_) return;
  auto s = raft_.core;
  // A lease is at risk where the longest time-out meets the shortest, so most are one of these.
  const unsigned shortest = 2 * s.heartbeat_ticks + 1;
  const unsigned longest = 30;
  const auto any = static_cast<unsigned>(around_.random.between(shortest, longest));
  s.election_ticks_min = around_.random.pick(std::vector{shortest, shortest, longest, any});
  s.election_ticks_max = 2 * s.election_ticks_min;
  s.lease_promise_us = raft::lease_promise_us(s.election_ticks_min, s.tick_us);
  n.configure(s);
}

void cluster::start_again(node& n) {
  draw_time_outs(n);
  if (n.start()) return around_.reached("node started again");
  if (is_found_out(n, n.refused()->code, n.refused()->why)) return;
  if (n.knows() < feature_level_newest && n.refused()->why.find("feature level") != std::string::npos) {
    around_.reached("earlier version refused to start");
    n.install(feature_level_newest);
    return restart_later(n);
  }
  bool of_no_use = n.removal_asked && n.refused()->why.find("removed") != std::string::npos;
  if (of_no_use) {
    around_.reached("removed node refused to start");
    n.replace_disk();
    return restart_later(n);
  }
  if (!n.disk_damaged)
    return around_.check.violated(n.name() +
                                  " refuses to start, and nothing was done to its disk: " + n.refused()->why);
  if (n.refused()->why.find("damage") != std::string::npos || rotten_ == &n)
    around_.reached("bit rot found at the start");
  repair(n);
  n.disk.crash(crash_mode::drop_unsynced);
  restart_later(n);
}

void cluster::watch() {
  if (copy_ && copy_->runs()) watch_copy();
  for (auto& n : nodes_) {
    if (n->runs() && n->disk.is_off()) {
      around_.reached("power cut inside a write");
      crash(*n, around_.random.one_in(2) ? crash_mode::reorder : crash_mode::drop_unsynced);
    }
    if (auto e = n->take_ending()) ended(*n, *e);
  }
  watch_forgetful();
}

void cluster::ended(node& n, const node::ending& e) {
  around_.say(n.name() + " has ended: " + e.why);
  if (is_found_out(n, e.code, e.why)) return;
  if (e.code == exit_code::clean) {
    around_.reached("node stopped in good order");
  } else if (e.code == exit_code::storage && n.disk_damaged) {
    around_.reached(rotten_ == &n ? "bit rot found while running" : "node stopped because of its disk");
    repair(n);
  } else if (e.code == exit_code::not_yet && n.is_read_replica()) {
    around_.reached("removed read replica started again");
    n.kill(crash_mode::process_only);
    return start_again(n);
  } else if (e.code == exit_code::refused && n.removal_asked && e.why.find("removed") != std::string::npos) {
    around_.reached("removed node stopped");
    if (forgetful_ && forgetful_->who == &n) { // with an empty disk it may take entries again
      forgetful_.reset();
      around_.check.all_trusted();
    }
    n.kill(crash_mode::process_only);
    n.replace_disk();
    return restart_later(n);
  } else if (e.code == exit_code::refused && n.knows() < feature_level_newest &&
             e.why.find("later version") != std::string::npos) {
    around_.reached("earlier version stopped at a later level");
    n.install(feature_level_newest);
  } else {
    around_.check.violated(n.name() + " ended without a reason to: " + e.why);
  }
  // After a failed write the content of the disk is unknown until the machine has restarted.
  crash(n, e.code == exit_code::clean ? crash_mode::process_only : crash_mode::drop_unsynced);
}

void cluster::admin(node& n, request r) {
  r.id = ++admin_id_;
  request_batch batch;
  batch.requests.push_back(std::move(r));
  n.ask(admin_, std::move(batch));
}

} // namespace troupe::simulation
