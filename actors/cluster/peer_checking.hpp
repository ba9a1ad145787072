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

  /// Begins with the membership in node.id, and greets the nodes that are connected already, unless
  /// awaits_log().
  void start();
  /// Returns whether this is a read replica that greets nobody yet. It first has to know its last committed
  /// entry, which decides whether it may be erased. That ends with the first members_changed().
  bool awaits_log() const { return awaits_log_; }

  /// Records a new connection to the other node's incarnation `process`, and greets it unless awaits_log().
  void connected(const std::string& address, incarnation_t process);
  /// Forgets the connection, and tells the Raft actor if it has thereby lost a peer or a waiting node.
  void disconnected(const std::string& address);
  /// Has the peer table check a hello, or handles a refusal, which may stop this node. Ignores other
  /// messages, and a hello from an address to which there is no link.
  void received(const std::string& address, const raft::handshake_message& message);
  /// Records that the process at this address has received the hello with this ping, and so is alive.
  void answered(const std::string& address, std::uint64_t ping);

  /// Takes the memberships that the Raft actor has found in the log. Checks the connected nodes against them
  /// again, and asks for the links that they need.
  void members_changed(const raft::known_members& known);
  /// Refuses the incarnation `process` of the member `who`, whose disk has lost acknowledged entries. The
  /// refusal stops that node.
  void lost_its_log(const node_id& who, incarnation_t process);
  void set_level(feature_level level) { peers_.set_level(level); }

  /// Stops this node and returns false, once, raft::farewell_ms after it has learned of its removal.
  /// Otherwise it advances the peer table to the time of the context, and returns true.
  [[nodiscard]] bool tick();
  /// Repeats the hello to each connected node that is not admitted, and pings the processes that claim the
  /// same storage id. Call it every raft::hello_period_ms.
  void repeat_hellos();
  /// Asks for links to the listed nodes, and to those that the peer table wants.
  void want_links() { links_.want(peers_.wanted_addresses()); }

private:
  /// Gives the memberships to the peer table and to own_identity_, and asks for the links that they need. A
  /// committed membership that is empty, or older than the one with which this node began, is replaced by the
  /// one in node.id; a newest one that is empty or older than the committed one, by that.
  void set_members(raft::known_members known);
  /// Warns that another node refuses this one, and stops this node if own_identity_ decides so. A refusal
  /// from a read replica never stops it.
  void on_refused(const std::string& address, const raft::hello_refused& refused);
  /// Stops the node. A removal or a lost log is first recorded in node.id, so that it outlasts a restart.
  void stop(const raft::stop_reason& reason);

  /// Carries out the actions of the peer table, in their order.
  void carry_out();
  /// Sends the hello, or drops it while awaits_log().
  void act(const raft::send_hello& a) const;
  void act(raft::send_handshake& a) const;
  /// Tells the link, if there is one, from which member its consensus messages come, or that it has to drop
  /// them.
  void act(const raft::connection_checked& a) const;
  /// Tells the Raft actor that the peer is connected, unless there is no link to it.
  void act(const raft::peer_up& a) const;
  void act(const raft::peer_down& a) const;
  void act(const raft::joiner_changed& a) const;
  /// Logs the warning, unless start_advice explains the matter.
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
