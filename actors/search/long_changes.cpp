#include "actors/search/long_changes.hpp"

#include "actors/unreadable_value.hpp"

namespace troupe {

namespace {

struct index_worker_state {
  static inline const char* name = "index_worker";
};

side_worker_actor::behavior_type
index_worker_behavior(side_worker_actor::stateful_pointer<index_worker_state> self,
                      const std::function<void()>& on_thread, const supervisor_actor& supervisor) {
  on_thread();
  stop_at_unreadable_value(*self, supervisor);
  return {[](const long_job& job) {
    job.run();
    return long_job_done{};
  }};
}

void call_first_of(std::deque<long_changes::callback>& waiting) {
  const auto first = std::move(waiting.front());
  waiting.pop_front();
  first();
}

} // namespace

void long_changes::run(const std::shared_ptr<search::catalog>& index, const search::part_set& parts,
                       std::function<void(search::catalog&)> work, callback then) {
  if (!worker_)
    worker_ =
        spawn_for_indexer(self_, options_, index_worker_behavior, options_.on_thread, options_.supervisor);
  ++running_;
  const auto writer = gate_.add_writer(parts);
  index->lend(parts);
  const auto timed_work = [index, work = std::move(work), turns = options_.worker_turns] {
    const timed_turn turn{turns.get()};
    work(*index);
  };
  self_->request(worker_, caf::infinite, long_job{timed_work})
      .then([this, index, parts, writer, then = std::move(then)](long_job_done) {
        index->take_back(parts);
        then();
        --running_;
        // The gate may grant the next long change, so what has waited for this moment comes first.
        while (is_idle() && !readers_.empty())
          call_first_of(readers_);
        gate_.end(writer);
        run_gate_();
        proceed();
      });
}

void long_changes::in_turn(callback begin) {
  turns_.push_back(std::move(begin));
  proceed();
}

void long_changes::when_idle(callback read) {
  if (is_idle()) return read();
  readers_.push_back(std::move(read));
}

void long_changes::proceed() {
  if (std::exchange(is_proceeding_, true)) return;
  while (is_idle() && !turns_.empty())
    call_first_of(turns_);
  is_proceeding_ = false;
}

} // namespace troupe
