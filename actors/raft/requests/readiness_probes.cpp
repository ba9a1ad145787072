#include "actors/raft/requests/readiness_probes.hpp"

#include "actors/raft/requests/refusals.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

void readiness_probes::add(index_t read_index, const routed_query& probe) {
  if (waiting_.size() >= waiting_max) return ctx_.answers.refuse(probe.sink, probe.id, overloaded());
  if (waiting one{probe.sink, probe.id, read_index, probe.due}; !try_to_answer(one))
    waiting_.push_back(std::move(one));
}

void readiness_probes::advance() {
  measure_lag();
  std::erase_if(waiting_, [this](waiting& probe) { return try_to_answer(probe); });
}

void readiness_probes::measure_lag() {
  const bool was_paused = ctx_.now_ms - std::exchange(measured_ms_, ctx_.now_ms) > lag_ms_max;
  if (was_paused || !ctx_.has_leader() || ctx_.core->installs_snapshot()) {
    keeps_up_ = awaited_.covers_read_index = false;
    read_index_ = {};
    return;
  }
  const bool is_late = awaited_.due.passed(ctx_.now_ms);
  const bool is_reached = ctx_.facts.applied >= awaited_.index;
  keeps_up_ = !is_late && (keeps_up_ || (is_reached && awaited_.covers_read_index));
  if (!is_reached) return;
  const auto read_index = std::exchange(read_index_, {});
  awaited_ = {std::max(ctx_.core->commit(), read_index), read_index.value != 0, ctx_.due_in(lag_ms_max)};
}

bool readiness_probes::try_to_answer(waiting& probe) {
  const bool is_overdue = probe.due.passed(ctx_.now_ms);
  const auto applied = ctx_.facts.applied;
  if (applied >= probe.read_index || (keeps_up_ && probe.due.is_half_over(ctx_.now_ms))) {
    query_result ready;
    ready.revision = ctx_.facts.revision;
    ctx_.answers.add(probe.caller, answer{probe.id, std::move(ready)});
    return true;
  }
  if (is_overdue)
    ctx_.answers.refuse(probe.caller, probe.id,
                        {refusal_kind::not_ready, 1'000,
                         "this node has not caught up with the cluster; it has applied entry " +
                             std::to_string(applied.value) + " of " +
                             std::to_string(probe.read_index.value)});
  return is_overdue;
}

} // namespace troupe
