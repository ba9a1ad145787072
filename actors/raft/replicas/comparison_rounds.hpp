#pragma once

// The leader's side of a comparison of the replicas. In a *round*, the leader orders every member to hash its
// state at one log entry, and collects the hashes. It names the last entry of its log before it sends a later
// one, so every node can stop at that entry, and nothing has to be written to the log. A round that finds a
// difference is followed by a second one, to confirm it.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/replicas/verdict.hpp"

#include <functional>
#include <map>

namespace troupe {

/// Serves one term, and begins and finishes nothing once this node is deposed.
class comparison_rounds {
public:
  /// Once the leader's own hash is done, the other nodes get this long plus five times as long as that took.
  static constexpr std::int64_t patience_ms = 10'000;

  /// The callbacks `order` and `done` deliver to this node itself what the links deliver to the others: the
  /// order to hash, and the result. `is_quarantined` tells whether a member is in quarantine now.
  comparison_rounds(raft_context& ctx, std::function<void(const hash_order&)> order,
                    std::function<void(const comparison_done&)> done, node_predicate is_quarantined)
      : ctx_(ctx), order_self_(std::move(order)), tell_self_(std::move(done)),
        is_quarantined_(std::move(is_quarantined)) {}

  /// Begins a comparison now, or after the one that runs. Several calls during one comparison cause only one
  /// more.
  void ask();
  bool runs() const { return round_.has_value(); }
  /// Records a member's hash, and finishes the round if it was the last. The leader's own answer starts the
  /// deadline of the others. Ignores answers to other rounds, and of nodes that have answered or are left
  /// out.
  void answered(const node_id& from, const hash_answer& answer);
  /// Records the leader's revision at the hashed entry, which the result names. Call it before answered().
  void own_revision(revision_t revision);
  /// Leaves a peer out of the running round as unreachable, unless it has answered.
  void peer_lost(const node_id& peer);
  /// Leaves out the members that have missed the deadline, finishes a round that has all answers, and begins
  /// a comparison that was asked for. Call it several times a second.
  void advance();

private:
  struct round {
    hash_order order;
    membership members; ///< as they were when the round began
    std::int64_t began_ms = 0;
    revision_t revision = {};
    std::map<node_id, hash_answer> answers = {};
    std::optional<deadline> due = {};     ///< for the answers; none until the leader's own has come
    std::optional<comparison> first = {}; ///< the result that this round is to confirm, if any
  };

  /// Begins a round at the last entry of the log, and sends the order to all members. Those that are not
  /// connected, or whose version is too old, are left out. With `first` the round is to confirm that result,
  /// and keeps its id.
  void begin(std::optional<comparison> first);
  /// Records an answer without a hash for `node`, with the reason `why`, so that the running round neither
  /// waits for that node nor compares it. Does nothing if the node has an answer already, or is no member.
  /// Precondition: runs().
  void leave_out(const node_id& node, std::string why);
  /// Judges the hashes and ends the round. If a first round has found a difference, it begins the second.
  /// Otherwise it sends the result to all connected peers and to this node. Read replicas without a hash are
  /// omitted from the result.
  void finish();

  raft_context& ctx_;
  std::function<void(const hash_order&)> order_self_;
  std::function<void(const comparison_done&)> tell_self_;
  node_predicate is_quarantined_;
  std::optional<round> round_;
  bool wanted_ = false;     ///< A comparison was asked for, and has not begun yet.
  std::uint64_t begun_ = 0; ///< the number of comparisons that were begun in this term
};

} // namespace troupe
