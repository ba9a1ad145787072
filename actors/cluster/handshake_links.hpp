#pragma once

#include "actors/cluster/identity_file.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace troupe {

/// Knows the links of this node and which of them are up, and sends handshake messages over them. Each link
/// is named by the peer address of the other node.
class handshake_links {
public:
  handshake_links(identity_context& ctx, const identity_file& file) : ctx_(ctx), file_(file) {}

  /// Takes the links that the link manager has now. Returns the addresses whose former link is gone or
  /// replaced. They stay in connections() until the caller calls disconnected().
  std::vector<std::string> replace(links_ready ready);
  void connected(const link_state& up) { connections_[up.address] = up; }
  void disconnected(const std::string& address) { connections_.erase(address); }
  /// Asks the link manager for links to `addresses` and to the other nodes of the cluster file, in place of
  /// the former request, unless that was the same. Does nothing until replace() has named a manager.
  void want(std::set<std::string> addresses);

  bool has_link_to(const std::string& address) const { return links_.contains(address); }
  /// Returns null if there is no such link.
  peer_link_actor link_to(const std::string& address) const;
  /// Returns the last report of each link that is up.
  const std::map<std::string, link_state>& connections() const { return connections_; }

  /// Sends a message, or drops it if the link is not up. For `ping`, see link_send_handshake.
  void send(const std::string& address, raft::handshake_message message, std::uint64_t ping = 0) const;
  /// Sends this node's hello, with what node.id records now. For the other arguments, see raft::hello.
  void say_hello(const std::string& address, bool joining, raft::log_position listed_at,
                 std::uint64_t ping = 0) const;

private:
  identity_context& ctx_;
  const identity_file& file_;
  link_manager_actor manager_; ///< null: the links never change
  std::map<std::string, peer_link_actor> links_;
  std::map<std::string, link_state> connections_;
  std::set<std::string> wanted_; ///< the addresses that were last sent to the manager
};

} // namespace troupe
