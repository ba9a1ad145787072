#include "raft/peer_identity.hpp"

#include "raft/identity_errors.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft {

namespace {

hello_check refuse(hello_verdict verdict, std::string why, const membership& known) {
  return {verdict, why, hello_refused{verdict, why, known}};
}

/// The sender has a folder without a cluster.
hello_check check_empty(const known_members& known, const hello& greeting) {
  auto& them = greeting.self;
  // Send only a committed membership: the node starts to take part with it, and that cannot be undone.
  if (find_storage(known.committed, them))
    return {hello_verdict::accept, {}, formed_membership{known.committed, known.committed_at}};
  if (greeting.joining)
    return refuse(hello_verdict::waiting, identity_error::waiting(them, known.newest), known.newest);
  auto clashes = [&](auto& m) { return m.id == them.id || m.peer_address == them.peer_address; };
  auto& members = known.newest.members;
  if (std::any_of(members.begin(), members.end(), clashes))
    return refuse(hello_verdict::replaced_storage, identity_error::replaced(them, known.newest, false),
                  known.newest);
  return refuse(hello_verdict::not_a_member,
                them.id.name + " at " + them.peer_address + " is not a member of cluster " +
                    known.newest.cluster.to_string() + "; to add it, start it with --join",
                known.newest);
}

} // namespace

const member* find_storage(const membership& members, const member& who) {
  auto* m = members.find(who.id);
  return m && m->storage == who.storage ? m : nullptr;
}

namespace {

/// Returns whether the log shows that this committed entry of a former member is not among its own.
bool lacks_entry(const known_members& known, log_position theirs) {
  if (theirs.index >= known.committed_at.index) return true; // they would know of their removal
  const auto later = std::ranges::upper_bound(known.terms, theirs.index, {}, &log_position::index);
  return later != known.terms.begin() && std::prev(later)->term != theirs.term;
}

hello_check check_identity(const known_members& known, const hello& greeting) {
  auto& them = greeting.self;
  auto& accepted = greeting.record.accepted;
  if (!accepted) return check_empty(known, greeting);
  if (accepted->cluster != known.committed.cluster)
    return refuse(hello_verdict::foreign_cluster,
                  is_read_replica(them.storage)
                      ? identity_error::replica_of_another_cluster(them, accepted->cluster)
                      : identity_error::another_cluster(them.peer_address, *accepted),
                  known.newest);
  // Only one membership can form under a cluster id, and this node knows that it has formed.
  if (!greeting.record.formed) return {hello_verdict::accept, {}, formed_membership{*accepted, {}}};
  if (find_storage(known.newest, them) || find_storage(known.committed, them)) return {};
  // Either this node lags behind the membership that added the sender, or the sender lags behind its removal.
  if (!greeting.listed_at.index) return {};
  const bool is_removed = greeting.listed_at <= known.committed_at;
  // A removed read replica erases its data, which it must not do if the voters have lost some of it.
  if (is_read_replica(them.storage) && (is_removed || known.is_only_voter) &&
      lacks_entry(known, greeting.listed_at))
    return refuse_lost_log(known, greeting);
  if (!is_removed) return {};
  return refuse(hello_verdict::removed, identity_error::removed(them, known.committed), known.committed);
}

} // namespace

hello_check check_hello(const known_members& known, const hello& greeting, feature_level level,
                        feature_level floor) {
  auto check = check_identity(known, greeting);
  bool may_take_part = check.verdict == hello_verdict::accept || check.verdict == hello_verdict::waiting;
  if (may_take_part && greeting.known_level < level)
    return refuse(hello_verdict::old_version, identity_error::old_version(greeting, level, known.newest),
                  known.newest);
  if (may_take_part && greeting.known_level < floor)
    return {hello_verdict::old_version, identity_error::below_floor(greeting), std::nullopt};
  return check;
}

hello_check refuse_lost_log(const known_members& known, const hello& greeting) {
  return refuse(hello_verdict::lost_log, identity_error::lost_log(greeting.self, known.newest), known.newest);
}

membership without_storage(membership members, const node_id& id) {
  for (auto& m : members.members)
    if (m.id == id) m.storage = {};
  return members;
}

std::string_view to_string(hello_verdict verdict) {
  switch (verdict) {
  case hello_verdict::accept: return "accept";
  case hello_verdict::foreign_cluster: return "foreign cluster";
  case hello_verdict::replaced_storage: return "replaced storage";
  case hello_verdict::not_a_member: return "not a member";
  case hello_verdict::stale_list: return "stale list";
  case hello_verdict::removed: return "removed";
  case hello_verdict::waiting: return "waiting";
  case hello_verdict::old_version: return "old version";
  case hello_verdict::lost_log: return "lost log";
  }
  return "unknown verdict";
}

} // namespace troupe::raft
