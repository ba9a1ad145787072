// Disks that lose what they had synced. Raft assumes that this never happens. The leader to which the node
// had acknowledged the missing entries has to detect it, and must never count that node again.

#include "tests/sim/cluster.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

const member_status* row_of(const cluster_status& status, const std::string& name) {
  auto found =
      std::find_if(status.members.begin(), status.members.end(), [&](auto& m) { return m.id.name == name; });
  return found == status.members.end() ? nullptr : &*found;
}

} // namespace

/// Copies the disk of a follower, and puts the copy back a little later.
void cluster::copy_disk() {
  auto* n = victim();
  auto* l = leader();
  if (!l || n == l || !can_be_replaced(*n) || n->status().leader.name != l->name()) return;
  around_.say("fault: the disk of " + n->name() + " is copied");
  after(200, 2'500,
        [this, n, l, term = l->status().term, generation = n->generation(), copy = test::copy_of(n->disk)] {
          bool same = n->runs() && n->generation() == generation && leader() == l && l->status().term == term;
          if (same && can_be_replaced(*n)) put_back(*n, *l, copy);
        });
}

void cluster::put_back(node& n, node& l, const test::disk_copy& copy) {
  around_.say("fault: the copy of the disk of " + n.name() + " is put back");
  auto held = around_.check.last_durable(n.name());
  auto status = l.status();
  auto* known = row_of(status, n.name());
  auto acknowledged = known ? known->match : index_t{};
  n.kill(crash_mode::drop_unsynced);
  test::put_back(n.disk, copy);
  around_.check.forget(n.name());
  n.applied_at_stop_ = {};
  around_.check.trust_only_present_leader();
  if (!n.start())
    return around_.check.violated(n.name() + " does not start from the copy: " + n.refused()->why);
  auto holds = around_.check.last_durable(n.name());
  forgetful_ = forgetful{&n, holds, held, acknowledged > holds};
  if (acknowledged > holds) around_.reached("acknowledged entries forgotten by a disk");
}

void cluster::watch_forgetful() {
  if (!forgetful_) return;
  auto& [who, holds, held, acknowledged] = *forgetful_;
  auto last = around_.check.last_durable(who->name());
  if (acknowledged && last > holds)
    around_.check.violated(
        "the disk of " + who->name() + " lost index " + std::to_string(holds.value + 1) +
        ", which was acknowledged, and the leader gives it entries as if nothing were wrong");
  if (acknowledged || last < held) return;
  // Nothing that the node had acknowledged was missing.
  forgetful_.reset();
  around_.check.all_trusted();
}

/// True when the node was stopped, or refuses to start, because its disk lost entries. It then gets an empty
/// disk.
bool cluster::is_found_out(node& n, exit_code code, const std::string& why) {
  if (!forgetful_ || forgetful_->who != &n || code != exit_code::storage ||
      why.find("has lost entries") == std::string::npos)
    return false;
  around_.reached("disk that forgot was found out");
  forgetful_.reset();
  around_.check.all_trusted();
  replace_lost(n);
  around_.time.in(700, [this] { mend_members(); });
  return true;
}

} // namespace troupe::simulation
