#pragma once

// Advises a user who has tried a single node, and then lists it in a new cluster. That cluster cannot form,
// because the node's data directory has one already. The user can add the new nodes to it, or start afresh.
//
// Only a node itself knows how it was started. So each node writes the advice with the command that restarts
// it, and sends that to the other listed nodes as a warning. The log of every node then has all commands,
// once.

#include "raft/handshake.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace troupe {

/// Shell commands for this node's machine. Each starts the node again, after it has been stopped.
struct restart_commands {
  std::string afresh; ///< This command moves the data directory aside first.
  /// Returns the command that adds the node to the cluster of the member at the given peer address.
  std::function<std::string(const std::string&)> joining = [](const std::string&) { return std::string{}; };
};

/// Belongs to the peer identity actor. Its memory is bounded by the number of listed addresses.
class start_advice {
public:
  /// The lines that the caller has to log, and the messages that it has to send.
  struct output {
    std::vector<std::string> log;
    std::vector<raft::handshake_envelope> messages;
  };

  /// `listed` has the sorted peer addresses of the configuration.
  start_advice(member self, std::vector<std::string> listed, restart_commands commands)
      : self_(std::move(self)), listed_(std::move(listed)), commands_(std::move(commands)) {}

  /// Gives the advice to start afresh if `message` is the hello of another listed node that tries to form a
  /// new cluster from the same list. `from` is the sender's peer address. Call it for each handshake message
  /// while this node is the only member of its cluster.
  output received_alone(const std::string& from, const raft::handshake_message& message);
  /// Gives the advice to join the sender's cluster if a listed node refuses this one as not a member. From
  /// then on it also tells the listed nodes that try to form a cluster. Call it for each handshake message
  /// while this node has an empty directory and tries to form a cluster.
  output received_forming(const std::string& from, const raft::handshake_message& message);
  /// Forgets the node at this peer address, so that it is told again over its next connection.
  void disconnected(const std::string& address);

  /// Returns whether the advice explains why this node and the one at `address` form no cluster. The caller
  /// then leaves out its own warning.
  bool explains(const std::string& address) const { return concerned_.contains(address); }
  bool explains_any() const { return !concerned_.empty(); }

private:
  /// Stores `way_out` as this node's advice, and adds both texts to out.log. Does nothing after the first
  /// call.
  void begin(std::string what_happened, std::string way_out, output& out);
  /// Adds a message with the advice for `address` to `out`, at most once for each connection.
  void tell(const std::string& address, output& out);

  member self_;
  std::vector<std::string> listed_;
  restart_commands commands_;
  std::string way_out_;             ///< this node's advice; empty until it has been logged
  std::set<std::string> concerned_; ///< the addresses for which explains() is true
  std::set<std::string> told_;      ///< These nodes have got way_out_ over their present connection.
};

} // namespace troupe
