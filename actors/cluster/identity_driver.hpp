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

  void handle(links_ready ready);
  void handle(const link_state& l);
  void handle(const handshake_received& r);
  void handle(const link_answered& a);
  void handle(const tick& t);
  // The Raft actor sends these two only after cluster_formed.
  void handle(const members_known& m);
  void handle(const log_lost& l);

  /// Records in node.id that the log has an entry. Returns false if that fails, which stops the node.
  [[nodiscard]] bool record_log_start() { return file_.record_log_start(); }
  /// Records a feature level in node.id. Returns the level that the file names now, which is a lower one if
  /// it could not be written.
  feature_level record_level(feature_level level);

private:
  /// Changes the phase if the bootstrap is over.
  void follow(cluster_founding::progress reached);
  /// Joins a cluster if the message says that this node was added to it, and returns whether it says so.
  bool join(const raft::handshake_message& message);
  /// Tells the Raft actor of the cluster that node.id records, and begins to check peers.
  void become_formed(bool awaits_log = false);
  /// Logs and sends the start_advice that a message calls for, if any.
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
