#include "raft/own_identity.hpp"

#include "raft/peer_identity.hpp"

#include <algorithm>

namespace troupe::raft {

void own_identity::set_members(const known_members& known, std::int64_t now_ms) {
  is_alone_ = known.newest.members.size() == 1;
  if (is_read_replica(self_.storage) && find_storage(known.committed, self_))
    listed_at_ = std::max(known.committed_at, known.commit);
  else if (find_storage(known.newest, self_))
    listed_at_ = known.newest_at;
  else if (find_storage(known.committed, self_))
    listed_at_ = known.committed_at;
  else
    stop_soon(known.committed, now_ms);
}

std::optional<stop_reason> own_identity::refused(const std::string& address, const hello_refused& r,
                                                 bool meets_own_cluster, std::int64_t now_ms) {
  using kind = stop_reason::kind;
  if (r.reason == hello_verdict::accept || !r.members) return std::nullopt;
  if (r.members->cluster == cluster_) {
    bool is_member = find_storage(*r.members, self_) != nullptr;
    if (r.reason == hello_verdict::replaced_storage || r.reason == hello_verdict::old_version)
      return stop_reason{kind::refused, r.sentence};
    if (r.reason == hello_verdict::lost_log && (is_member || is_read_replica(self_.storage)))
      return stop_reason{kind::lost_log, {}, *r.members};
    if (r.reason == hello_verdict::removed && !is_member) stop_soon(*r.members, now_ms);
    return std::nullopt;
  }
  // It has started without its folder, and has founded a cluster before a former peer could call.
  // A read replica does not count, because it outlives voters that are restored from a backup.
  const bool is_from_replica = std::ranges::any_of(r.members->members, [&](const member& one) {
    return one.peer_address == address && is_read_replica(one.storage);
  });
  if (const auto* former = r.members->find(self_.id);
      is_alone_ && !rebuilt_ && !is_from_replica && former && former->peer_address == self_.peer_address)
    return stop_reason{kind::second_cluster, {}, *r.members};
  // A single node can have the wrong folder. When most listed nodes agree on another cluster, this node has
  // it, even if it reaches its own cluster elsewhere: the cluster file says that it belongs to the other one.
  // This does not hold when nodes of its own cluster are listed too, or when the folder was rebuilt. Nodes
  // that are not listed do not count, because anybody can connect.
  if (std::binary_search(listed_.begin(), listed_.end(), address)) foreign_to_.insert(address);
  if (foreign_to_.size() * 2 <= listed_.size() || meets_own_cluster || rebuilt_) return std::nullopt;
  return stop_reason{kind::foreign_folder};
}

std::optional<stop_reason> own_identity::tick(std::int64_t now_ms) {
  if (!stop_ || !stop_->passed(now_ms)) return std::nullopt;
  stop_.reset();
  return stop_reason{stop_reason::kind::removed, {}, members_without_};
}

void own_identity::stop_soon(const membership& without, std::int64_t now_ms) {
  if (stop_) return;
  stop_.emplace(now_ms, farewell_ms);
  members_without_ = without;
}

} // namespace troupe::raft
