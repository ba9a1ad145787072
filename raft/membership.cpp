#include "raft/membership.hpp"

#include <algorithm>

namespace troupe::raft {

std::string_view to_string(change_refusal why) {
  switch (why) {
  case change_refusal::none: return "taken";
  case change_refusal::not_leader: return "this node is not the leader";
  case change_refusal::transferring: return "a leadership transfer is in progress";
  case change_refusal::not_ready: return "the leader has only just been elected";
  case change_refusal::in_progress: return "another change is not committed yet";
  case change_refusal::known: return "a member has this id, storage or address already";
  case change_refusal::unknown: return "no member has this id";
  case change_refusal::voter: return "the member is already a voter";
  case change_refusal::behind: return "the learner has not caught up";
  case change_refusal::last_voter: return "it is the last voter";
  case change_refusal::unheard: return "too few of the remaining voters are reachable";
  case change_refusal::too_many: return "the cluster has the maximum number of members";
  case change_refusal::read_replica:
    return "a read replica never votes, and joins by itself when it starts with an empty directory";
  }
  return "unknown reason";
}

namespace {

struct applier {
  membership& all;
  std::vector<member>& members = all.members;

  std::vector<member>::iterator find(const node_id& id) const {
    return std::find_if(members.begin(), members.end(), [&](auto& m) { return m.id == id; });
  }
  bool is_last_voter(const member& m) const { return m.voter && all.voters() == 1; }

  change_refusal operator()(const add_learner& change) const {
    auto& node = change.node;
    for (auto& m : members)
      if (m.id == node.id || m.storage == node.storage || m.peer_address == node.peer_address)
        return change_refusal::known;
    if (members.size() >= members_max) return change_refusal::too_many;
    auto place = std::find_if(members.begin(), members.end(), [&](auto& m) { return node.id < m.id; });
    members.insert(place, node)->voter = false;
    return change_refusal::none;
  }
  change_refusal operator()(const promote_learner& change) const {
    auto found = find(change.id);
    if (found == members.end()) return change_refusal::unknown;
    if (found->voter) return change_refusal::voter;
    if (is_read_replica(found->storage)) return change_refusal::read_replica;
    found->voter = true;
    return change_refusal::none;
  }
  change_refusal operator()(const remove_member& change) const {
    auto found = find(change.id);
    if (found == members.end()) return change_refusal::unknown;
    if (is_last_voter(*found)) return change_refusal::last_voter;
    members.erase(found);
    return change_refusal::none;
  }
  change_refusal operator()(const move_member& change) const {
    auto found = find(change.id);
    if (found == members.end()) return change_refusal::unknown;
    // Read replicas move one at a time to where they already are, so two that swap their addresses share one
    // for a moment.
    const auto may_share = [&](const member& m) {
      return is_read_replica(m.storage) && is_read_replica(found->storage);
    };
    for (auto& m : members)
      if (m.id != change.id && m.peer_address == change.peer_address && !may_share(m))
        return change_refusal::known;
    found->peer_address = change.peer_address;
    found->http_address = change.http_address;
    return change_refusal::none;
  }
};

} // namespace

change_refusal apply_change(membership& members, const membership_change& change) {
  return std::visit(applier{members}, change);
}

} // namespace troupe::raft
