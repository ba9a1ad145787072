#include "actors/search/long_task.hpp"

#include <utility>

namespace troupe {

void long_task::start(std::function<void(const search::pace&)> work, std::function<void()> then) {
  work_ = std::move(work);
  then_ = std::move(then);
}

void long_task::step() {
  if (!running()) return;
  allow(turn_);
  const bool begun = stack_ != nullptr;
  if (!begun) stack_ = std::make_unique<fiber>();
  if (!(begun ? stack_->resume() : stack_->start([this] { work_({this}); }))) return;
  const auto then = std::move(then_);
  cancel();
  then();
}

void long_task::cancel() {
  if (stack_) stack_->cancel();
  stack_.reset();
  work_ = nullptr;
  then_ = nullptr;
}

} // namespace troupe
