#include "actors/raft/members/member_steps.hpp"

#include "actors/raft/requests/refusals.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// Also says which nodes wait, because the requested id or address may be wrong.
change_waits no_such_joiner(const member_request& what, const connected_peers& peers) {
  auto why = "no node waits to be added under the id " + what.id.name;
  if (!what.peer_address.empty()) why += " at " + what.peer_address;
  why += ": start it with trouped --join and with the address of a member";
  std::string waiting;
  for (auto& j : peers.joiners())
    waiting += (waiting.empty() ? "" : ", ") + j.id.name + " at " + j.peer_address;
  return {waiting.empty() ? why : why + ", or name one that waits: " + waiting};
}

/// The node that waits to be added under the requested id; null if there is none. The peer identity actor
/// shows one joiner of an id at a time.
const member* find_joiner(const member_request& what, const member* present, const connected_peers& peers) {
  auto& joiners = peers.joiners();
  auto found = std::find_if(joiners.begin(), joiners.end(), [&](auto& j) {
    return j.id == what.id && (what.peer_address.empty() || j.peer_address == what.peer_address) &&
           !(present && j.storage == present->storage);
  });
  return found == joiners.end() ? nullptr : &*found;
}

/// A member that is requested again may have moved. Only its own process knows its addresses, and only what
/// it said after the request came counts: a link to its former process may not be known to be down yet.
member_step moved_or_done(const member_request& what, const change_progress& so_far, const member& m,
                          const connected_peers& peers) {
  if (so_far.changed) return change_done{};
  if (!so_far.leader_confirmed) return leader_unconfirmed{};
  // A member that does not answer may have lost its disk, and be about to come back under this id with an
  // empty folder.
  if (!peers.is_connected(m) || !so_far.member_answered)
    return change_waits{
        m.id.name + " is a member, but is unreachable; it reports its new address itself when it connects"};
  auto& now = *peers.identity_of(m.id);
  if (now.peer_address == m.peer_address && now.http_address == m.http_address) return change_done{};
  if (!what.peer_address.empty() && what.peer_address != now.peer_address)
    return not_possible(m.id.name + " says that its peer address is " + now.peer_address);
  return raft::membership_change{raft::move_member{m.id, now.peer_address, now.http_address}};
}

/// `m`: the present member of the id, `joiner`: the node that waits under it; null: there is none.
member_step next_replacement(const member_request& what, const change_progress& so_far, const member* m,
                             const member* joiner, const connected_peers& peers) {
  if (m && so_far.changed) return moved_or_done(what, so_far, *m, peers); // the replacement has been added
  if (m && m->storage != so_far.replaced)
    // Another request has replaced the member that this one meant.
    return outcome_unknown();
  if (m && peers.is_connected(*m)) {
    // A caller whose first request went to the replaced node itself repeats it, and finds the replacement
    // here.
    if (!m->voter && !joiner) return moved_or_done(what, so_far, *m, peers);
    return change_waits{
        what.id.name +
        " is reachable and has its original data directory; only a lost member can be replaced"};
  }
  if (!joiner) return no_such_joiner(what, peers);
  if (m) return raft::membership_change{raft::remove_member{what.id}};
  return raft::membership_change{raft::add_learner{*joiner}};
}

} // namespace

member_step next_member_step(const member_request& what, const change_progress& so_far,
                             const membership& newest, const connected_peers& peers) {
  auto* m = newest.find(what.id);
  if (what.action == member_action::remove) {
    if (!m) return change_done{};
    return raft::membership_change{raft::remove_member{what.id}};
  }
  if (what.action == member_action::promote) {
    if (!m) return not_possible("no member has the id " + what.id.name);
    if (m->voter) return change_done{};
    return raft::membership_change{raft::promote_learner{what.id}};
  }
  auto* joiner = find_joiner(what, m, peers);
  if (const auto* meant = joiner ? joiner : m; meant && is_read_replica(meant->storage))
    return not_possible((what.id.name + ": ").append(to_string(raft::change_refusal::read_replica)));
  if (what.action == member_action::replace) return next_replacement(what, so_far, m, joiner, peers);
  if (m && joiner)
    return not_possible(what.id.name +
                        " is a member with another data directory: replace it, or choose another id");
  if (m) return moved_or_done(what, so_far, *m, peers);
  if (joiner) return raft::membership_change{raft::add_learner{*joiner}};
  return no_such_joiner(what, peers);
}

} // namespace troupe
