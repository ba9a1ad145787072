#include "actors/cluster/handshake_links.hpp"

#include <utility>

namespace troupe {

std::vector<std::string> handshake_links::replace(links_ready ready) {
  // A restarted manager has new links and does not know the wanted addresses.
  if (ready.manager != manager_) wanted_.clear();
  manager_ = std::move(ready.manager);
  std::vector<std::string> ended;
  for (const auto& [address, link] : std::exchange(links_, std::move(ready.links))) {
    const auto now = links_.find(address);
    if (now == links_.end() || now->second != link) ended.push_back(address);
  }
  return ended;
}

void handshake_links::want(std::set<std::string> addresses) {
  if (!manager_) return;
  // Include the cluster file: after a node has moved, the file may be newer than the log.
  addresses.insert(ctx_.options.addresses.begin(), ctx_.options.addresses.end());
  addresses.erase(ctx_.options.self.peer_address);
  if (addresses == wanted_) return;
  wanted_ = addresses;
  ctx_.out.send(manager_, wanted_peers{std::move(addresses)});
}

peer_link_actor handshake_links::link_to(const std::string& address) const {
  const auto found = links_.find(address);
  return found == links_.end() ? peer_link_actor{} : found->second;
}

void handshake_links::send(const std::string& address, raft::handshake_message message,
                           std::uint64_t ping) const {
  if (const auto link = links_.find(address); link != links_.end() && connections_.contains(address))
    ctx_.out.send(link->second, link_send_handshake{.message = std::move(message), .ping = ping});
}

void handshake_links::say_hello(const std::string& address, bool joining, raft::log_position listed_at,
                                std::uint64_t ping) const {
  const auto& o = ctx_.options;
  send(address,
       raft::hello{o.self, o.addresses, file_.record().bootstrap, joining, listed_at, o.build.known_level,
                   o.build.version},
       ping);
}

} // namespace troupe
