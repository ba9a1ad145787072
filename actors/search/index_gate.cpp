#include "actors/search/index_gate.hpp"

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

void index_gate::add_search(search one) {
  if (!closed_) waiting_.push_back(std::move(one));
  proceed();
}

index_gate::reader index_gate::add_saver(std::function<bool()> is_wanted) {
  const auto who = ++last_;
  readers_.emplace(who, open_reader{kind::saver, {{}, std::move(is_wanted)}});
  ++savers_;
  proceed();
  return who;
}

void index_gate::change(std::function<void()> action) {
  if (changes_.empty()) ahead_ = waiting_.size();
  changes_.push_back(std::move(action));
  proceed();
}

void index_gate::next_turn(reader who, std::function<void(bool)> answer) {
  auto& one = readers_.at(who);
  if (one.is == kind::passing || (one.is == kind::quick && !has_slow_room())) return answer(false);
  if (one.is == kind::quick) {
    one.is = kind::slow;
    --quick_;
    ++slow_;
  }
  one.answer = std::move(answer);
  (one.is == kind::saver ? paused_savers_ : paused_searches_).push_back(who);
  proceed();
}

index_gate::search index_gate::remove(reader who) {
  auto one = std::move(readers_.at(who));
  readers_.erase(who);
  --(one.is == kind::saver ? savers_ : one.is == kind::slow ? slow_ : quick_);
  return std::move(one.of);
}

void index_gate::end(reader who) {
  remove(who);
  proceed();
}

void index_gate::repeat(reader who) {
  auto one = remove(who);
  if (!closed_) repeats_.push_back(std::move(one));
  proceed();
}

void index_gate::close() {
  closed_ = true;
  waiting_.clear();
  repeats_.clear();
  ahead_ = 0;
  proceed();
}

void index_gate::proceed() {
  if (std::exchange(proceeding_, true)) return;
  while (step()) {
  }
  proceeding_ = false;
}

/// Returns whether it has done something.
bool index_gate::step() {
  const bool change_waits = !changes_.empty();
  // Then a change has to wait anyway, and quick searches may pass it.
  const bool is_held = slow_ > 0 || savers_ > paused_savers_.size();
  const auto slow_turns = slow_ - paused_searches_.size();
  if (change_waits && ahead_ == 0 && quick_ == 0 && !is_held) {
    take_front(changes_)();
  } else if (!repeats_.empty() && !change_waits && has_slow_room()) {
    begin(repeats_, kind::slow);
  } else if (!waiting_.empty() && quick_ < threads_ && (!change_waits || ahead_ > 0 || is_held)) {
    const bool passes = change_waits && ahead_ == 0;
    if (ahead_ > 0) --ahead_;
    begin(waiting_, passes ? kind::passing : kind::quick);
  } else if (!paused_searches_.empty() && (slow_turns == 0 || slow_turns + quick_ < threads_)) {
    resume_search();
  } else {
    return !paused_savers_.empty() && resume_saver();
  }
  return true;
}

void index_gate::begin(std::deque<search>& from, kind as) {
  auto one = take_front(from);
  const auto who = ++last_;
  if (!one.begin(who, as == kind::slow)) return;
  readers_.emplace(who, open_reader{as, std::move(one)});
  ++(as == kind::slow ? slow_ : quick_);
}

void index_gate::resume_search() {
  auto& one = readers_.at(take_front(paused_searches_));
  std::exchange(one.answer, nullptr)(!closed_ && one.of.is_wanted());
}

/// A job that is not wanted ends without regard to changes: the saver's next job may be what they wait for.
bool index_gate::resume_saver() {
  auto& one = readers_.at(paused_savers_.front());
  const bool is_wanted = one.of.is_wanted();
  if (is_wanted && !changes_.empty() && slow_ == 0) return false;
  paused_savers_.pop_front();
  std::exchange(one.answer, nullptr)(is_wanted);
  return true;
}

} // namespace troupe
