#pragma once

// What a node knows of the other nodes of its cluster from their links.

#include "actors/messages/raft_messages.hpp"

#include <map>
#include <vector>

namespace troupe {

/// A node of the cluster whose link is up.
struct connected_peer {
  peer_link_actor link; ///< opaque here: only raft_outbox sends to it
  member identity;      ///< the id, folder and addresses that its process stated on this connection
  build_info build;
  std::optional<node_report> report = {}; ///< its last one on this connection
  std::int64_t reported_ms = 0;           ///< when that came, on this node's steady clock
};

/// One owner. Has one entry for each connected node, and the last process of each member that is not
/// connected.
class connected_peers {
public:
  /// Sets this node's own folder and addresses, which identity_of() returns as well.
  void set_self(const member& self) { self_ = self; }

  /// Precondition: p.up. Returns whether the node runs as another process than when it was last connected.
  bool connect(const peer_state& p);
  /// `is_member`: remembers the process, so that connect() notices if the member returns as another one.
  void disconnect(const node_id& id, bool is_member);

  /// Ignored while the link is down.
  void reported(const node_id& id, const node_report& report, std::int64_t now_ms);

  /// As the member last reported it, also if it is down now.
  std::optional<std::string> etcd_url_of(const node_id& id) const;

  /// Null while the link is down.
  const connected_peer* find(const node_id& id) const {
    auto found = connected_.find(id);
    return found == connected_.end() ? nullptr : &found->second;
  }
  const std::map<node_id, connected_peer>& connected() const { return connected_; }
  /// The id, folder and addresses that the process of this node has stated; null while it is not connected.
  const member* identity_of(const node_id& id) const;
  /// True when this member is connected with the data folder that the membership names.
  bool is_connected(const member& m) const;
  /// The process as which this node was last connected; none if it was never connected.
  incarnation_t process_of(const node_id& id) const;
  /// Votes and acknowledgements are counted by node id alone, so they are only accepted from the folder that
  /// the newest membership names and from the process that is connected now.
  bool may_vote(const peer_input& from, const membership& newest) const;

  void joiner_changed(const joiner_state& j);
  /// Connected nodes that wait to be added. Bounded by the number of links.
  const std::vector<member>& joiners() const { return joiners_; }

private:
  member self_;
  std::map<node_id, connected_peer> connected_;
  std::map<node_id, incarnation_t> processes_;
  std::map<node_id, std::optional<std::string>> etcd_urls_;
  std::vector<member> joiners_;
};

} // namespace troupe
