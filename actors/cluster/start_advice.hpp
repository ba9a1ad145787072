#pragma once

// Somebody has tried a single node, and then lists it in a new cluster. That cluster cannot form, because the
// node's data directory has one already. The user can add the new nodes to it, or start afresh.
//
// Only a node itself knows how it was started. So each one words the way out that restarts it, and sends that
// to the other listed nodes as a warning. Every log then has all commands, once.

#include "raft/handshake.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace troupe {

/// Shell commands for this node's machine. Each starts the node again, after it has been stopped.
struct restart_commands {
  std::string afresh; ///< It moves the data directory aside first.
  /// It adds the node to the cluster of the member at this peer address.
  std::function<std::string(const std::string&)> joining = [](const std::string&) { return std::string{}; };
};

/// Belongs to the peer identity actor. Its memory is bounded by the number of listed addresses.
class start_advice {
public:
  struct output {
    std::vector<std::string> log;
    std::vector<raft::handshake_envelope> messages;
  };

  /// `listed` has the sorted peer addresses of the configuration.
  start_advice(member self, std::vector<std::string> listed, restart_commands commands)
      : self_(std::move(self)), listed_(std::move(listed)), commands_(std::move(commands)) {}

  /// Call for each handshake message while this node is the only member of its cluster.
  output received_alone(const std::string& from, const raft::handshake_message& message);
  /// Call for each handshake message while this node has an empty directory and tries to form a cluster.
  output received_forming(const std::string& from, const raft::handshake_message& message);
  void disconnected(const std::string& address);

  /// Whether the advice explains why the node at this address and this one do not get together.
  bool explains(const std::string& address) const { return concerned_.contains(address); }
  bool explains_any() const { return !concerned_.empty(); }

private:
  void begin(std::string what_happened, std::string way_out, output& out);
  void tell(const std::string& address, output& out);

  member self_;
  std::vector<std::string> listed_;
  restart_commands commands_;
  std::string way_out_; ///< It is empty until it has been logged.
  std::set<std::string> concerned_;
  std::set<std::string> told_; ///< These nodes have got way_out_ over their present connection.
};

} // namespace troupe
