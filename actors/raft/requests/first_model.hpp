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

  /// Whether the request depends on a model that this node's configuration names and the cluster lacks so
  /// far.
  bool is_awaited_by(const request& r) const { return is_awaited() && depends_on_model(r); }
  /// Call several times a second.
  void time_passed();

private:
  bool is_awaited() const { return expected_ && !ctx_.facts.has_model && can_be_set(); }
  bool can_be_set() const;
  static bool depends_on_model(const request& r);

  const raft_context& ctx_;
  bool expected_ = ctx_.options.models.front().provider != embedding_provider::none;
  term_t first_term_;           ///< This process has started in it.
  std::optional<deadline> due_; ///< It runs while a leader is known.
};

} // namespace troupe
