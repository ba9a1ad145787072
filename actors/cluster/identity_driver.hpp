#pragma once

// Gives each message of the peer identity actor to the class of the node's phase, and changes that phase:
//
//   cluster_founding   forms a cluster, once, if the data directory is empty
//   cluster_joining    waits to be added to one: with --join, or when --form-or-join has met a cluster
//   peer_checking      checks the other nodes and this one, from the time that the node is in a cluster

#include "actors/cluster/cluster_founding.hpp"
#include "actors/cluster/cluster_joining.hpp"
#include "actors/cluster/peer_checking.hpp"

#include <optional>

namespace troupe {

class identity_driver {
public:
  /// Sends nothing before start().
  identity_driver(peer_identity_options options, identity_outbox& out) : ctx_(std::move(options), out) {}
  identity_driver(const identity_driver&) = delete;
  identity_driver& operator=(const identity_driver&) = delete;

  /// Chooses the first phase, by node.id and the options.
  void start();

  /// Takes the present links, treats those that are gone or replaced as disconnected, and asks for the links
  /// that this node wants.
  void handle(links_ready ready);
  /// Forgets any former connection to that address, even if the link is up, and then tells the phase of the
  /// new one, if any.
  void handle(const link_state& l);
  /// Gives the message to advise() and then to the phase, which may stop the node. If it says that this node
  /// was added, and node.id has no membership yet, the node joins that cluster instead. Advice from another
  /// node (a refusal with the reason `accept`) is only logged. Drops all messages while
  /// peer_checking::awaits_log().
  void handle(const handshake_received& r);
  /// Passes the answer to a ping on to peer_checking. Ignores it until the node is in a cluster.
  void handle(const link_answered& a);
  /// Sets the time of the context, and has the phase repeat its hellos every raft::hello_period_ms. Stops the
  /// node instead if it has been removed from the cluster: see peer_checking::tick().
  void handle(const tick& t);
  // These two go to peer_checking. Precondition: cluster_formed has been sent.
  void handle(const members_known& m);
  void handle(const log_lost& l);

  /// Records in node.id that the log has an entry. Returns false if that fails, which stops the node.
  [[nodiscard]] bool record_log_start() { return file_.record_log_start(); }
  /// Raises the feature level in node.id; it never lowers it. Returns the level that the file names now,
  /// which is below `level` if it could not be written. Any error but a full disk also stops the node.
  feature_level record_level(feature_level level);

private:
  /// Ends the bootstrap if it is over: this node has formed the cluster, has met an existing one and begins
  /// to join it, or was refused.
  void follow(cluster_founding::progress reached);
  /// Joins a cluster if the message says that this node was added to it, and the data directory has accepted
  /// no membership yet. Returns whether both hold, even if node.id cannot be written, which stops the node.
  bool join(const raft::handshake_message& message);
  /// Tells the Raft actor of the cluster that node.id records, and begins to check peers.
  void become_formed(bool awaits_log = false);
  /// Logs and sends the start_advice that a message calls for, if any. There is none with --form-or-join.
  void advise(const handshake_received& r);
  void disconnected(const std::string& address);
  void want_links();

  identity_context ctx_;
  identity_file file_{ctx_};
  handshake_links links_{ctx_, file_};
  start_advice advice_{ctx_.options.self, ctx_.options.addresses, ctx_.options.restart};

  // At most one of the first two is set. Without either, the third gets the messages.
  std::optional<cluster_founding> founding_;
  std::optional<peer_checking> checking_;
  cluster_joining joining_{ctx_, file_, links_};

  std::int64_t next_hello_ms_ = 0;
  bool is_alone_ = false; ///< The newest membership in the log has only this node.
};

} // namespace troupe
