#include "actors/raft/requests/first_model.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void first_model::time_passed() {
  if (!first_term_ && ctx_.core) first_term_ = ctx_.core->term();
  if (!expected_ || !ctx_.has_leader()) return due_.reset();
  // A leader from before this node's restart has had its time, so a rolling restart is not held up.
  const bool restarted = ctx_.replay.committed > index_t{1}; // A new log begins with the membership.
  if (restarted && ctx_.core->term() == first_term_ && !ctx_.leads()) expected_ = false;
  if (!due_) due_ = ctx_.due_in(patience_ms);
  if (!due_->passed(ctx_.now_ms)) return;
  if (is_awaited() && ctx_.facts.applied >= ctx_.core->commit())
    spdlog::warn("embedding: the leader {} has set no model; give every node the same [embedding]",
                 ctx_.core->leader().name);
  expected_ = false;
}

bool first_model::can_be_set() const {
  if (ctx_.options.model_needs_empty_cluster && ctx_.facts.revision) return false;
  return !(ctx_.is_below_floor() && ctx_.facts.level_held);
}

bool first_model::depends_on_model(const request& r) {
  if (const auto* write = std::get_if<write_request>(&r.body))
    return write->embed || write->checks != checked_vectors::none;
  if (const auto* search = std::get_if<search_request>(&r.body)) {
    const auto by_meaning = [](const search_request& one) { return one.mode != search_mode::text; };
    // A stale search has to work without a leader.
    return search->freshness == consistency::linearizable &&
           (r.from.readiness_probe || by_meaning(*search) ||
            std::ranges::any_of(search->further, by_meaning));
  }
  return std::holds_alternative<collections_request>(r.body);
}

} // namespace troupe
