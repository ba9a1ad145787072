#pragma once

// A node that is cut off from the others goes on serving watches, which then see nothing. With the metadata
// `hasleader` a client asks to be told instead, so that it can go to another node.

#include "net/frontend/frontend.hpp"

#include <set>

namespace troupe::net {

class rpc_call;

/// Ends the streams of such clients when this node has known no leader for longer than an election takes
/// (leader_state::missing).
class leader_check {
public:
  explicit leader_check(frontend& front) : front_(front) {}

  /// Watches a stream until remove(), which must come before the call is destroyed. The call must not be one
  /// that proposes commands; it may send messages.
  void add(rpc_call& stream);
  void remove(rpc_call& stream) { streams_.erase(&stream); }

private:
  /// Ends all streams with errors::no_leader and forgets them, if the leader is missing. Runs every 250 ms
  /// while there are streams.
  void look();

  frontend& front_;
  std::set<rpc_call*> streams_;
  timer next_; ///< for the next look(); null if none is due
};

} // namespace troupe::net
