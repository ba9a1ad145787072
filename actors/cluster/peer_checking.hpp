#pragma once

#include "actors/cluster/handshake_links.hpp"
#include "raft/own_identity.hpp"
#include "raft/peer_table.hpp"

namespace troupe {

/// Checks who is on each connection, once this node is in a cluster. raft::peer_table decides which nodes
/// take part, and raft::own_identity whether this node may go on; this class carries out their decisions.
class peer_checking {
public:
  /// Precondition: `file` records a cluster that has formed. For `awaits_log`, see the function of that name.
  peer_checking(identity_context& ctx, identity_file& file, handshake_links& links,
                const start_advice& advice, bool awaits_log);

  /// Begins with the membership in node.id, and greets the nodes that are connected already.
  void start();
  /// Returns whether this is a read replica that greets nobody yet. It first has to know its last committed
  /// entry, which decides whether it may be erased. That ends with the first members_changed().
  bool awaits_log() const { return awaits_log_; }

  void connected(const std::string& address, incarnation_t process);
  void disconnected(const std::string& address);
  void received(const std::string& address, const raft::handshake_message& message);
  void answered(const std::string& address, std::uint64_t ping);

  /// Takes the memberships that the Raft actor has found in the log.
  void members_changed(const raft::known_members& known);
  /// Refuses this process of a member, whose disk has lost entries that it had acknowledged.
  void lost_its_log(const node_id& who, incarnation_t process);
  void set_level(feature_level level) { peers_.set_level(level); }

  /// Acts on the time of the context. Returns false if this node may not go on, and is being stopped.
  [[nodiscard]] bool tick();
  /// Call it every raft::hello_period_ms.
  void repeat_hellos();
  /// Asks for links to the listed nodes, and to those that the peer table wants.
  void want_links() { links_.want(peers_.wanted_addresses()); }

private:
  void set_members(raft::known_members known);
  void on_refused(const std::string& address, const raft::hello_refused& refused);
  /// Stops the node, after recording a reason that has to outlast a restart.
  void stop(const raft::stop_reason& reason);

  /// Carries out the actions of the peer table, in their order.
  void carry_out();
  void act(const raft::send_hello& a) const;
  void act(raft::send_handshake& a) const;
  void act(const raft::connection_checked& a) const;
  void act(const raft::peer_up& a) const;
  void act(const raft::peer_down& a) const;
  void act(const raft::joiner_changed& a) const;
  void act(const raft::peer_warning& a) const;

  identity_context& ctx_;
  identity_file& file_;
  handshake_links& links_;
  const start_advice& advice_;
  raft::own_identity own_identity_;
  raft::peer_table peers_;
  bool awaits_log_;
};

} // namespace troupe
