#pragma once

#include "actors/raft/raft_context.hpp"

#include <cstdint>
#include <optional>

namespace troupe {

/// Logs an error when this node has known no leader for five seconds, which is longer than elections take,
/// and a line when there is one again.
class leader_loss {
public:
  static constexpr std::int64_t patience_ms = 5'000;
  /// After this time without a leader, known_cluster says that it is missing.
  static constexpr std::int64_t election_ms = 3'000;

  explicit leader_loss(const raft_context& ctx) : ctx_(ctx) {}

  /// Call about once a second.
  void maintain();
  /// Call at each tick.
  void time_passed();
  /// While there is no leader, says when this node last had one: as the last contact with that leader, or
  /// with all others if it led itself. So an operator can tell how old its state may be.
  void add_last_contact(cluster_status& status) const;

private:
  void publish();
  void report() const;

  const raft_context& ctx_;
  struct loss {
    std::int64_t since_ms = 0;
    deadline due;
    bool reported = false;
  };
  std::optional<loss> loss_; ///< none: there is a leader
  std::optional<deadline> election_end_; ///< likewise
  node_id last_leader_;      ///< empty: none since the start
  std::int64_t last_led_ms_ = 0;
};

} // namespace troupe
