#include "actors/search/search_runner.hpp"

#include <utility>

namespace troupe {

namespace {

template <class T>
T take_front(std::deque<T>& queue) {
  auto first = std::move(queue.front());
  queue.pop_front();
  return first;
}

} // namespace

void search_runner::used_up() {
  if (running_ != nullptr)
    running_->stack->suspend();
  else
    allow(INT64_MAX);
}

std::chrono::steady_clock::duration search_runner::time_used() const {
  return running_->used + (std::chrono::steady_clock::now() - turn_began_);
}

bool search_runner::take_turn(started& one, bool is_first) {
  allow(is_first ? turns_.first : turns_.further);
  turn_began_ = std::chrono::steady_clock::now();
  running_ = &one;
  const bool ended = is_first ? one.stack->start(one.search.run) : one.stack->resume();
  one.used = time_used();
  running_ = nullptr;
  return ended;
}

void search_runner::start(job search) {
  started one{std::move(search), spare_ ? std::move(spare_) : std::make_unique<fiber>()};
  if (!take_turn(one, true)) {
    if (may_suspend()) return suspended_.push_back(std::move(one));
    one.stack->cancel();
    waiting_.push_back(std::move(one.search));
  }
  spare_ = std::move(one.stack);
}

void search_runner::when_idle(std::function<void()> change) {
  if (suspended_.empty() && changes_.empty())
    change();
  else
    changes_.push_back(std::move(change));
}

void search_runner::step() {
  if (!suspended_.empty()) {
    auto one = take_front(suspended_);
    if (!one.search.gives_up() && !take_turn(one, false)) suspended_.push_back(std::move(one));
  }
  while (suspended_.empty() && !changes_.empty())
    take_front(changes_)();
  // Right after the changes, because under a steady stream of writes the next one would wait again.
  if (waiting_.empty() || !may_suspend()) return;
  if (auto next = take_front(waiting_); !next.gives_up()) start(std::move(next));
}

} // namespace troupe
