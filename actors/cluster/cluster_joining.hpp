#pragma once

#include "actors/cluster/handshake_links.hpp"

#include <set>
#include <string>

namespace troupe {

/// Greets the members of an existing cluster while this node waits to be added to it, and reports why they
/// refuse it so far. A node waits from its start with --join, and after it has met a cluster with
/// --form-or-join.
class cluster_joining {
public:
  cluster_joining(identity_context& ctx, const identity_file& file, handshake_links& links)
      : ctx_(ctx), file_(file), links_(links) {}

  /// Begins to wait in place of a bootstrap, in which this data directory has accepted nothing. That is not
  /// recorded: after a restart the node meets the cluster again, and no other one can form while a listed
  /// node has a data directory of it.
  void met_a_cluster();

  /// Greets the node at this address, unless this node is a read replica, which only answers hellos.
  void connected(const std::string& address) const;
  /// Handles a hello or a refusal, and ignores other messages. A refusal may stop the node: see on_refused().
  /// The message that this node was added goes to identity_driver instead.
  void received(const std::string& address, const raft::handshake_message& message);
  /// Greets all connected nodes, unless this node is a read replica. Call it every raft::hello_period_ms.
  void repeat_hellos() const;
  /// Asks for links to the listed nodes, and to the members that this node has heard of.
  void want_links() { links_.want(member_addresses_); }

private:
  /// With --form-or-join: this node has given up forming a cluster, and waits to be added to one.
  bool has_met_a_cluster() const { return !reported_.empty() && !file_.accepted(); }
  /// Whether this node greets nobody first. An older leader could make a voter of a read replica.
  bool only_answers() const { return is_read_replica(ctx_.options.self.storage); }
  void say_hello(const std::string& address) const;
  void greet_all() const;
  /// On a read replica, it answers the hello of a node in a formed cluster, or warns if that node's version
  /// has no read replicas. After met_a_cluster(), it reports a sender that has accepted a membership and does
  /// not know it to have formed. Ignores other hellos.
  void on_hello(const std::string& address, const raft::hello& greeting);
  /// Warns of a refusal, and asks for links to the members that it names if it tells this node to wait. Stops
  /// the node if a listed node refuses its version as too old. After met_a_cluster(), it also reports the
  /// reason to the Raft actor, but ignores `replaced_storage` and `not_a_member`.
  void on_refused(const std::string& address, const raft::hello_refused& refused);
  /// Tells the Raft actor why this node waits, if that has changed.
  void report(const std::string& sentence);

  identity_context& ctx_;
  const identity_file& file_;
  handshake_links& links_;
  std::set<std::string> member_addresses_; ///< of the cluster that this node waits to join
  std::string reported_;                   ///< the last sentence of report()
};

} // namespace troupe
