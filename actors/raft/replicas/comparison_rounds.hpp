#pragma once

// The leader's side of a comparison of the replicas. It names the last entry of its log before it sends a
// later one, so every node can stop at that entry, and nothing has to be written to the log.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/replicas/verdict.hpp"

#include <functional>
#include <map>

namespace troupe {

/// Serves one term, and begins and finishes nothing once this node is deposed.
class comparison_rounds {
public:
  /// Other nodes get this long after the leader's own hash is done, and five times as long as that took.
  static constexpr std::int64_t patience_ms = 10'000;

  /// `order` and `done` stand for the links, for this node itself.
  comparison_rounds(raft_context& ctx, std::function<void(const hash_order&)> order,
                    std::function<void(const comparison_done&)> done, node_predicate is_quarantined)
      : ctx_(ctx), order_self_(std::move(order)), tell_self_(std::move(done)),
        is_quarantined_(std::move(is_quarantined)) {}

  /// Begins a comparison now, or after the one that runs.
  void ask();
  bool runs() const { return round_.has_value(); }
  void answered(const node_id& from, const hash_answer& answer);
  void own_revision(revision_t revision);
  void peer_lost(const node_id& peer);
  /// Call several times a second.
  void advance();

private:
  struct round {
    hash_order order;
    membership members;
    std::int64_t began_ms = 0;
    revision_t revision = {};
    std::map<node_id, hash_answer> answers = {};
    std::optional<deadline> due = {};
    std::optional<comparison> first = {}; ///< that this round is to confirm
  };

  void begin(std::optional<comparison> first);
  void leave_out(const node_id& node, std::string why);
  void finish();

  raft_context& ctx_;
  std::function<void(const hash_order&)> order_self_;
  std::function<void(const comparison_done&)> tell_self_;
  node_predicate is_quarantined_;
  std::optional<round> round_;
  bool wanted_ = false;
  std::uint64_t begun_ = 0;
};

} // namespace troupe
