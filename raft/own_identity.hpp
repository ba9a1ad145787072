#pragma once

// Decides whether this node may go on, from its own log and from the refusals of other nodes. Pure; one
// owner.

#include "base/deadline.hpp"
#include "raft/handshake.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace troupe::raft {

/// Why a node of a formed cluster has to stop.
struct stop_reason {
  enum class kind {
    refused,        ///< the cluster does not accept this folder or this build: `sentence` says why
    removed,        ///< `members` is a committed membership without this node
    lost_log,       ///< the disk lost entries that this node had acknowledged to a leader of `members`
    foreign_folder, ///< most listed nodes belong to another cluster
    second_cluster, ///< it is alone in its cluster, and has the place of a member of `members`
  };
  kind why;
  std::string sentence = {};
  membership members = {};
};

/// Times are those of a clock that never jumps.
class own_identity {
public:
  /// `listed`: the peer addresses in the cluster file, sorted. `rebuilt`: the folder was made from that of
  /// another cluster, whose nodes this node may therefore meet.
  own_identity(member self, cluster_id cluster, std::vector<std::string> listed, bool rebuilt)
      : self_(std::move(self)), cluster_(cluster), listed_(std::move(listed)), rebuilt_(rebuilt) {}

  void set_members(const known_members& known, std::int64_t now_ms);
  /// The node at this address refuses this one. `meets_own_cluster`: a member of this node's own cluster is
  /// connected at one of the listed addresses.
  std::optional<stop_reason> refused(const std::string& address, const hello_refused& r,
                                     bool meets_own_cluster, std::int64_t now_ms);
  void disconnected(const std::string& address) { foreign_to_.erase(address); }
  /// To be called several times a second.
  std::optional<stop_reason> tick(std::int64_t now_ms);

  /// As hello::listed_at.
  log_position listed_at() const { return listed_at_; }

private:
  void stop_soon(const membership& without, std::int64_t now_ms);

  const member self_;
  const cluster_id cluster_;
  const std::vector<std::string> listed_;
  const bool rebuilt_;
  log_position listed_at_;
  bool is_alone_ = false;
  std::set<std::string> foreign_to_; ///< connected listed nodes that belong to another cluster
  std::optional<deadline> stop_;     ///< the removal of this node is committed
  membership members_without_;       ///< the members after the removal
};

} // namespace troupe::raft
