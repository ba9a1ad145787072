#pragma once

#include "actors/cluster/handshake_links.hpp"
#include "base/deadline.hpp"
#include "raft/bootstrap.hpp"

namespace troupe {

/// Forms a new cluster with the other listed nodes. raft::bootstrap decides; this class writes its record,
/// sends its messages, and reports for which nodes it waits.
class cluster_founding {
public:
  /// After any value but the first, the bootstrap is over, and the owner has to destroy this object.
  enum class progress : std::uint8_t {
    goes_on,
    formed,        ///< node.id records the new cluster.
    met_a_cluster, ///< With --form-or-join: a cluster exists without this data directory.
    refused,       ///< The data directory cannot take part, and the supervisor was asked to stop the node.
  };

  cluster_founding(identity_context& ctx, identity_file& file, const handshake_links& links,
                   const start_advice& advice);

  // These give an event to the bootstrap, and carry out its output.
  [[nodiscard]] progress received(const std::string& address, const raft::handshake_message& message);
  /// Call it with each tick. It ends the time in which the node only listens.
  [[nodiscard]] progress time_passed();
  /// Call it every raft::hello_period_ms.
  [[nodiscard]] progress tick();

  // The output of these two waits for the next carry_out().
  void connected(const std::string& address) { bootstrap_.connected(address); }
  /// Forgets the node at this address. It may come back with another data directory, and a membership with
  /// the former one could never form.
  void disconnected(const std::string& address) { bootstrap_.disconnected(address); }

  /// Carries out the output of the bootstrap until there is none left. If its record cannot be written, the
  /// supervisor is asked to stop the node, but the result is `goes_on`.
  [[nodiscard]] progress carry_out();

private:
  /// Returns whether this node has to join the formed cluster of the listed node that has sent this hello.
  /// That needs --form-or-join, and a node that has accepted no membership and is not a voter of that
  /// cluster.
  bool is_cluster_to_join(const std::string& address, const raft::hello& theirs) const;
  /// Tells the Raft actor which nodes have met, if that has changed.
  void report();
  /// Logs which nodes the cluster still waits for, if that has changed, but at most every five seconds.
  void log_missing();

  identity_context& ctx_;
  identity_file& file_;
  const handshake_links& links_;
  const start_advice& advice_;
  raft::bootstrap bootstrap_;
  std::optional<deadline> listening_;
  std::string last_problem_;         ///< of the bootstrap; it is logged when it changes
  cluster_forming reported_;         ///< as last sent to the Raft actor
  std::string last_missing_;         ///< as last logged
  std::int64_t next_missing_ms_ = 0; ///< when it may next be logged
};

} // namespace troupe
