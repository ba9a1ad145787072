#pragma once

// A cluster gets its embedding model from its leader, a moment after the election. Until then a search by
// meaning would be refused, and a client's vector would be dropped. The access gate therefore lets such
// requests wait.

#include "actors/raft/raft_context.hpp"

namespace troupe {

class first_model {
public:
  /// A node waits at most so long under one leader, because that leader's configuration may name no model.
  static constexpr std::int64_t patience_ms = 10'000;

  explicit first_model(const raft_context& ctx) : ctx_(ctx) {}

  /// Returns whether the request has to wait, because it depends on a model that this node's configuration
  /// names and the cluster lacks so far.
  bool is_awaited_by(const request& r) const { return is_awaited() && depends_on_model(r); }
  /// Ends the waiting for good once a leader has been known for patience_ms, or if this node has restarted
  /// under a leader that was there before. Warns if the patience ends while the model is still awaited, and
  /// all committed entries are applied. Call it several times a second.
  void time_passed();

private:
  bool is_awaited() const { return expected_ && !ctx_.facts.has_model && can_be_set(); }
  /// Returns whether the leader can be expected to set the model. It cannot if the model is only for an empty
  /// cluster and this one has data, or if the feature level is held below the floor.
  bool can_be_set() const;
  /// Returns true for a write that is embedded or has its vectors checked, for a linearizable search that is
  /// by meaning or is a readiness probe, and for a collections_request.
  static bool depends_on_model(const request& r);

  const raft_context& ctx_;
  bool expected_ = ctx_.options.models.front().provider != embedding_provider::none;
  term_t first_term_;           ///< the term in which this process has started
  std::optional<deadline> due_; ///< the end of the patience; none while no leader is known
};

} // namespace troupe
