#pragma once

// A node that is cut off from the others goes on serving watches, which then see nothing. With the metadata
// `hasleader` a client asks to be told instead, so that it can go to another node.

#include "net/frontend/frontend.hpp"

#include <set>

namespace troupe::net {

class rpc_call;

/// Looks at the node's status only while such clients are there.
class leader_check {
public:
  /// An election takes less.
  static constexpr std::chrono::seconds patience{3};

  explicit leader_check(frontend& front) : front_(front) {}
  leader_check(const leader_check&) = delete;
  leader_check& operator=(const leader_check&) = delete;
  ~leader_check();

  /// Whether the node has known no leader for `patience`.
  bool is_missing();
  /// The call is finished when the leader is missing, so it must not be one that writes.
  void add(rpc_call& stream) { streams_.insert(&stream); }
  void remove(rpc_call& stream) { streams_.erase(&stream); }

private:
  void look();
  void on_status(const answer_body& body);

  frontend& front_;
  std::set<rpc_call*> streams_;
  std::optional<frontend::clock::time_point> absent_since_;
  bool missing_ = false;
  bool looking_ = false; ///< a request is open, or the timer runs
  request_id open_ = 0;
  timer next_;
};

} // namespace troupe::net
