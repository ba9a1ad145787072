// The faults of a history, one function a kind.

#include "tests/sim/cluster.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

/// Longer than sessions and proposers are remembered.
constexpr std::int64_t beyond_sessions_ms = 11 * 60 * 1'000;
/// Rot is put at least this far in front of the end of a log segment. Nearer to the end, damage looks like an
/// unfinished write (docs/internals/formats.md).
constexpr std::size_t later_content_bytes = 6'000;
/// How long a process with a copied folder runs, by the fastest clock. Less than
/// raft::storage_claims::kept_ms: after that it may take the place of its original if the original is not
/// heard.
constexpr std::int64_t copy_lives_ms = 1'500;

} // namespace

const std::vector<std::string>& fault_kinds() {
  static const std::vector<std::string> kinds{
      "kill",    "power_cut",    "torn_power_cut", "power_cut_inside", "stop",
      "pause",   "slow",         "slow_disk",      "bad_sync",         "full_disk",
      "bit_rot", "part",         "one_way",        "isolate",          "flaky",
      "clock",   "transfer",     "snapshot",       "kill_index",       "reopening",
      "members", "lost_disk",    "old_copy",       "upgrade",          "copied_folder",
      "backup",  "kill_watches", "target_outage",  "slow_upload"};
  return kinds;
}

void cluster::strike(const std::string& kind) {
  auto* n = victim();
  if (!n) return;
  auto& random = around_.random;
  auto says = [&](const std::string& what) { around_.say("fault: " + what); };
  around_.reached("fault: " + kind);
  if (kind == "kill") {
    crash(*n, crash_mode::process_only);
  } else if (kind == "power_cut") {
    crash(*n, crash_mode::drop_unsynced);
  } else if (kind == "torn_power_cut") {
    crash(*n, crash_mode::reorder);
  } else if (kind == "power_cut_inside") {
    says("the power of " + n->name() + " goes off soon");
    n->disk.power_off_after(static_cast<std::uint64_t>(random.between(0, 40)));
  } else if (kind == "stop") {
    says(n->name() + " is told to stop");
    n->stop();
  } else if (kind == "pause") {
    says(n->name() + " is paused");
    n->pause(true);
    after(50, random.one_in(3) ? 6'000 : 1'500, [n] { n->pause(false); });
  } else if (kind == "slow") {
    says(n->name() + " becomes slow");
    n->slow_down(random.between(1, 60));
    after(200, 4'000, [n] { n->slow_down(0); });
  } else if (kind == "slow_disk") {
    auto until = around_.time.now() + random.between(100, 3'000);
    says("the disk of " + n->name() + " stalls");
    around_.actors.hold(n->number(), random.one_in(4) ? part::snapshotter : part::wal_writer, until);
    around_.time.at(until, [] {});
  } else if (kind == "target_outage") {
    says("the target of the backup fails");
    around_.archive.break_target(random);
    after(100, 4'000, [this] { around_.archive.repair_target(); });
  } else if (kind == "slow_upload") {
    const auto until = around_.time.now() + random.between(100, 3'000);
    says("the uploader of " + n->name() + " stalls");
    around_.actors.hold(n->number(), part::uploader, until);
    around_.time.at(until, [] {});
  } else if (kind == "bad_sync") {
    says("a sync of " + n->name() + " will fail");
    n->disk.fail(file_op::sync, static_cast<std::uint64_t>(random.between(1, 12)), errc::io_error);
    n->disk_damaged = true;
  } else if (kind == "full_disk") {
    fill_disk();
  } else if (kind == "bit_rot") {
    rot();
  } else if (kind == "part") {
    part();
  } else if (kind == "one_way") {
    part_one_way();
  } else if (kind == "isolate") {
    cut_off(*n);
  } else if (kind == "flaky") {
    turn_flaky();
  } else if (kind == "clock") {
    jump_clock();
  } else if (kind == "transfer") {
    ask_for_transfer();
  } else if (kind == "snapshot") {
    ask_for_snapshot();
  } else if (kind == "members") {
    change_members();
  } else if (kind == "lost_disk") {
    lose_disk();
  } else if (kind == "copied_folder") {
    copy_folder();
  } else if (kind == "backup") {
    back_up();
  } else if (kind == "old_copy") {
    copy_disk();
  } else if (kind == "kill_index") {
    n->kill_part(random.pick(
        std::vector<troupe::simulation::part>{simulation::part::indexer, simulation::part::embedder,
                                              simulation::part::worker, simulation::part::watch_hub}));
  } else if (kind == "kill_watches") {
    n->kill_part(part::watch_hub);
  } else if (kind == "upgrade") {
    replace_version(*n);
  } else if (kind == "reopening") {
    // All nodes lose power at once and start again.
    for (auto& each : nodes_)
      if (each->runs()) crash(*each, random.one_in(2) ? crash_mode::reorder : crash_mode::drop_unsynced);
  }
}

/// Installs another version, which may be the previous one. A node whose folder the previous version cannot
/// read refuses to start.
void cluster::replace_version(node& n) {
  bool back = n.knows() == feature_level_newest;
  if (back && !around_.random.one_in(4)) return;
  n.install(back ? version_before : feature_level_newest);
  around_.say(n.name() + (back ? " goes back to the version before" : " is upgraded"));
  crash(n, crash_mode::process_only);
}

void cluster::cut_off(node& n) {
  around_.say("fault: " + n.name() + " is cut off");
  for (auto& other : nodes_)
    if (other.get() != &n)
      around_.wires.cut(n.number(), other->number()), around_.wires.cut(other->number(), n.number());
  after(200, 5'000, [this] { around_.wires.heal(); });
}

void cluster::part() {
  std::string side;
  std::vector<bool> left;
  for (auto& n : nodes_) {
    left.push_back(around_.random.one_in(2));
    if (left.back()) side += " " + n->name();
  }
  around_.say("fault: parted:" + side);
  for (auto& a : nodes_)
    for (auto& b : nodes_)
      if (left[a->number()] != left[b->number()]) around_.wires.cut(a->number(), b->number());
  after(200, 5'000, [this] { around_.wires.heal(); });
}

void cluster::part_one_way() {
  auto* n = victim();
  bool deaf = around_.random.one_in(2);
  around_.say("fault: " + n->name() + (deaf ? " hears nobody" : " is heard by nobody"));
  for (auto& other : nodes_) {
    if (other.get() == n || around_.random.one_in(4)) continue;
    if (deaf)
      around_.wires.cut(other->number(), n->number());
    else
      around_.wires.cut(n->number(), other->number());
  }
  auto* led = leader();
  after(200, 5'000, [this, led] {
    around_.wires.heal();
    if (auto* now = leader(); led && now && now != led)
      around_.reached("another leader after a one-way partition");
  });
}

void cluster::turn_flaky() {
  auto& random = around_.random;
  weather w = calm_;
  w.delay_max_ms = random.pick(std::vector<std::int64_t>{2, 20, 150, 600});
  w.lost_permille = static_cast<unsigned>(random.pick(std::vector<std::int64_t>{0, 10, 100, 300}));
  w.repeated_permille = static_cast<unsigned>(random.pick(std::vector<std::int64_t>{0, 50, 200}));
  w.reorders = random.one_in(2);
  around_.say("fault: the network turns flaky, delay up to " + std::to_string(w.delay_max_ms) + " ms, lost " +
              std::to_string(w.lost_permille) + ", repeated " + std::to_string(w.repeated_permille));
  around_.wires.set(w);
  after(500, 4'000, [this] { around_.wires.set(calm_); });
}

/// Clocks jump forwards only, as after the host of a virtual machine was suspended: nodes read no clock that
/// can be set back.
void cluster::jump_clock() {
  auto* n = victim();
  auto& random = around_.random;
  bool far = may_forget_ && random.one_in(2);
  auto by = far ? beyond_sessions_ms : random.between(1, 10'000);
  around_.say("fault: the clock of " + n->name() + " jumps by " + std::to_string(by) + " ms");
  n->step_clock(by);
}

void cluster::fill_disk() {
  auto* n = victim();
  n->disk_damaged = true;
  auto left = static_cast<std::uint64_t>(around_.random.between(0, 30'000));
  around_.say("fault: the disk of " + n->name() + " is full in " + std::to_string(left) + " bytes");
  n->disk.set_capacity(n->disk.bytes_used() + left);
  after(500, 4'000, [this, n] {
    around_.say("the disk of " + n->name() + " has space again");
    n->disk.set_capacity(fault_file_system::unlimited);
  });
}

void cluster::rot() {
  auto* n = victim();
  if (rotten_ && rotten_ != n) return;
  auto files = n->disk.files();
  std::erase_if(
      files, [](auto& f) { return !f.ends_with(".wal") && !f.ends_with(".snap") && !f.ends_with(".keys"); });
  std::erase_if(files, [&](auto& f) { return !f.starts_with(n->folder() + "/"); });
  if (files.empty()) return;
  auto& path = around_.random.pick(files);
  auto content = n->disk.durable_content(path);
  if (path.ends_with(".wal")) {
    auto used = content.find_last_not_of('\0') + 1;
    content.resize(used > later_content_bytes ? used - later_content_bytes : 0);
  }
  if (content.empty()) return;
  rotten_bit b{
      path, around_.random.below(content.size()), static_cast<unsigned>(around_.random.below(8)), {}};
  around_.say("fault: a bit of " + n->name() + " rots in " + path + " at " + std::to_string(b.offset));
  n->disk.flip_bit(b.path, b.offset, b.bit);
  b.content = n->disk.content(b.path);
  if (b.path.ends_with(".wal")) b.content.resize(b.offset + 1);
  n->disk_damaged = true;
  rotten_ = n;
  rotten_bits_.push_back(b);
  if (around_.random.one_in(2)) crash(*n, crash_mode::drop_unsynced);
}

void cluster::ask_for_transfer() {
  auto* n = any_running();
  auto* to = any_running();
  around_.say("leadership is asked of " + n->name());
  admin(*n, {0, 2'000, transfer_request{around_.random.one_in(2) ? node_id{} : node_id{to->name()}}});
}

void cluster::ask_for_snapshot() {
  admin(*any_running(), {0, 3'000, snapshot_now_request{}});
}

/// Adds waiting nodes, promotes learners, removes members, and lets removed ones return with an empty disk.
void cluster::change_members() {
  auto* l = leader();
  auto* asked = any_running();
  if (!l || !asked) return;
  auto& random = around_.random;
  auto status = l->status();
  auto ask = [&](member_action action, const node_id& id) {
    around_.say("asked of " + asked->name() + ": " + std::string(to_string(action)) + " " + id.name);
    // As the command line on a peer port. Others wait for a read index, and so never meet a brand-new leader.
    admin(*asked, {0, 3'000, member_request{action, id, {}}, {member_caller}});
  };
  if (lost_) {
    if (!lost_->runs()) return;
    ask(member_action::replace, node_id{lost_->name()});
    // The replacement has to hold everything committed before another disk may be lost.
    auto* machine = lost_->machine();
    bool back = machine && lost_->status().role != node_role::forming && machine->applied() >= status.commit;
    if (back) lost_ = nullptr, around_.reached("lost disk replaced");
    return;
  }
  if (!status.waiting.empty() && random.one_in(2))
    return ask(member_action::add, random.pick(status.waiting).id);
  auto& m = random.pick(status.members);
  std::size_t voters = 0;
  for (auto& other : status.members)
    voters += other.voter;
  if (!m.voter && !random.one_in(5)) return ask(member_action::promote, m.id);
  if (m.voter && voters <= 3) return;
  for (auto& n : nodes_)
    if (n->name() == m.id.name) n->removal_asked = true;
  ask(member_action::remove, m.id);
}

void cluster::mend_members() {
  if (!lost_) return;
  change_members();
  around_.time.in(700, [this] { mend_members(); });
}

/// The node returns under its own name with an empty disk. The remaining voters have to be a majority, or the
/// member could not be replaced.
bool cluster::can_be_replaced(const node& n) {
  auto* l = leader();
  if (lost_ || forgetful_ || !l || &n == l) return false;
  auto all = l->status().members;
  auto voters = std::count_if(all.begin(), all.end(), [](auto& m) { return m.voter; });
  return voters >= 3 && std::any_of(all.begin(), all.end(), [&](auto& m) { return m.id.name == n.name(); });
}

/// Puts an old copy of a follower's disk back.
void cluster::lose_disk() {
  auto* n = victim();
  if (!can_be_replaced(*n)) return;
  around_.say("fault: the disk of " + n->name() + " is lost");
  replace_lost(*n);
}

void cluster::replace_lost(node& n) {
  n.kill(crash_mode::drop_unsynced);
  n.replace_disk();
  n.removal_asked = true;
  lost_ = &n;
  restart_later(n);
}

/// Starts a clone of a node's disk at another address while the original runs.
void cluster::copy_folder() {
  auto* original = any_running();
  if (copy_->runs() || !original) return;
  around_.say("fault: a copy of " + original->name() + " starts");
  copied_ = original;
  copy_->copy_disk(*original);
  if (!copy_->start()) return around_.check.violated("a copy does not start: " + copy_->refused()->why);
  around_.time.in(copy_lives_ms, [this, copy = ++copies_] {
    if (copy == copies_ && copy_->runs()) copy_->kill(crash_mode::drop_unsynced);
  });
}

/// The clone has to end by itself, unless it or the original cannot be reached.
void cluster::watch_copy() {
  auto e = copy_->take_ending();
  if (e) {
    around_.say("the copy has ended: " + e->why);
    if (e->why.find("copy of a data directory") != std::string::npos)
      around_.reached("copied folder refused");
    // While the cluster forms, or later, the node gives other reasons with the same meaning.
    if (e->code != exit_code::refused) around_.check.violated("a copy ended without a reason to: " + e->why);
  }
  if (e || !copied_->runs()) copy_->kill(crash_mode::drop_unsynced);
}

/// Copies the newest snapshot file of a node, as docs/operate/recovery.md describes.
void cluster::back_up() {
  auto* n = any_running();
  if (!n) return;
  std::string newest;
  for (auto& path : n->disk.files())
    if (path.starts_with(n->folder() + "/snapshots/") && !path.ends_with(".tmp"))
      newest = std::max(newest, path);
  if (newest.empty()) return;
  const auto bytes = n->backup_of(newest);
  if (!bytes) return around_.say("backup: " + bytes.error().detail);
  around_.say("backup: " + newest + " of " + n->name());
  backup_ = {newest.substr(newest.rfind('/') + 1), *bytes};
}

} // namespace troupe::simulation
