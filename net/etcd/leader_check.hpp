#pragma once

// A node that is cut off from the others goes on serving watches, which then see nothing. With the metadata
// `hasleader` a client asks to be told instead, so that it can go to another node.

#include "net/frontend/frontend.hpp"

#include <set>

namespace troupe::net {

class rpc_call;

/// Ends the streams of such clients when the leader is missing.
class leader_check {
public:
  explicit leader_check(frontend& front) : front_(front) {}

  /// The call must not be one that writes.
  void add(rpc_call& stream);
  void remove(rpc_call& stream) { streams_.erase(&stream); }

private:
  void look();

  frontend& front_;
  std::set<rpc_call*> streams_;
  timer next_; ///< null after a look that has left no streams
};

} // namespace troupe::net
