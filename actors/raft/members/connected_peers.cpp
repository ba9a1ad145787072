#include "actors/raft/members/connected_peers.hpp"

#include <utility>

namespace troupe {

bool connected_peers::connect(const peer_state& p) {
  connected_[p.peer] = {p.link, p.identity, p.build};
  return std::exchange(processes_[p.peer], p.process) != p.process;
}

void connected_peers::disconnect(const node_id& id, bool is_member) {
  connected_.erase(id);
  if (is_member) return;
  processes_.erase(id);
  etcd_urls_.erase(id);
}

void connected_peers::reported(const node_id& id, const node_report& report, std::int64_t now_ms) {
  const auto found = connected_.find(id);
  if (found == connected_.end()) return;
  found->second.report = report;
  found->second.reported_ms = now_ms;
  etcd_urls_[id] = report.etcd_url;
}

std::optional<std::string> connected_peers::etcd_url_of(const node_id& id) const {
  const auto found = etcd_urls_.find(id);
  return found == etcd_urls_.end() ? std::nullopt : found->second;
}

const member* connected_peers::identity_of(const node_id& id) const {
  if (id == self_.id) return &self_;
  auto* peer = find(id);
  return peer ? &peer->identity : nullptr;
}

bool connected_peers::is_connected(const member& m) const {
  auto* known = identity_of(m.id);
  return known && known->storage == m.storage;
}

incarnation_t connected_peers::process_of(const node_id& id) const {
  auto found = processes_.find(id);
  return found == processes_.end() ? incarnation_t{} : found->second;
}

bool connected_peers::may_vote(const peer_input& from, const membership& newest) const {
  auto* known = newest.find(from.from);
  auto process = processes_.find(from.from);
  return known && known->storage == from.storage && process != processes_.end() &&
         process->second == from.process;
}

void connected_peers::joiner_changed(const joiner_state& j) {
  std::erase_if(joiners_, [&](auto& known) { return known.peer_address == j.node.peer_address; });
  if (j.connected) joiners_.push_back(j.node);
}

} // namespace troupe
