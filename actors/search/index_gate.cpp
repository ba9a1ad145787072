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
  if (!may_go_on(one) || (one.is == kind::quick && !has_slow_room())) return answer(false);
  if (one.is == kind::quick) {
    one.is = kind::slow;
    --quick_;
    ++slow_;
    if (one.passes) ++slow_passing_;
  }
  one.answer = std::move(answer);
  (one.is == kind::saver ? paused_savers_ : paused_searches_).push_back(who);
  proceed();
}

bool index_gate::may_go_on(const open_reader& one) const {
  return !one.passes || (is_held() && one.turns < passing_turns_max);
}

index_gate::search index_gate::remove(reader who) {
  auto one = std::move(readers_.at(who));
  readers_.erase(who);
  --(one.is == kind::saver ? savers_ : one.is == kind::slow ? slow_ : quick_);
  if (one.is == kind::slow && one.passes) --slow_passing_;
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

void index_gate::expire() {
  std::size_t place = 0;
  const auto were_ahead = ahead_;
  const auto has_expired = [](const search& one) {
    if (one.is_wanted()) return false;
    one.expire();
    return true;
  };
  std::erase_if(waiting_, [&](const search& one) {
    const bool was_ahead = place++ < were_ahead;
    if (!has_expired(one)) return false;
    if (was_ahead) --ahead_;
    return true;
  });
  std::erase_if(repeats_, has_expired);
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
  const auto slow_turns = slow_ - paused_searches_.size();
  if (change_waits && ahead_ == 0 && quick_ == 0 && slow_ == 0 && !is_held()) {
    take_front(changes_)();
  } else if (!repeats_.empty() && !change_waits && has_slow_room()) {
    begin(repeats_, kind::slow, false);
  } else if (!waiting_.empty() && quick_ < threads_ && (!change_waits || ahead_ > 0 || is_held())) {
    const bool passes = change_waits && ahead_ == 0;
    if (ahead_ > 0) --ahead_;
    begin(waiting_, kind::quick, passes);
  } else if (!paused_searches_.empty() && (slow_turns == 0 || slow_turns + quick_ < threads_)) {
    resume_search();
  } else {
    return !paused_savers_.empty() && resume_saver();
  }
  return true;
}

void index_gate::begin(std::deque<search>& from, kind as, bool passes) {
  auto one = take_front(from);
  const auto who = ++last_;
  if (!one.begin(who, as == kind::slow)) return;
  readers_.emplace(who, open_reader{as, std::move(one), passes});
  ++(as == kind::slow ? slow_ : quick_);
}

void index_gate::resume_search() {
  auto& one = readers_.at(take_front(paused_searches_));
  const bool goes_on = !closed_ && may_go_on(one) && one.of.is_wanted();
  ++one.turns;
  std::exchange(one.answer, nullptr)(goes_on);
}

/// A job that is not wanted ends without regard to changes: the saver's next job may be what they wait for.
bool index_gate::resume_saver() {
  auto& one = readers_.at(paused_savers_.front());
  const bool is_wanted = one.of.is_wanted();
  if (is_wanted && !changes_.empty() && slow_ == slow_passing_) return false;
  paused_savers_.pop_front();
  std::exchange(one.answer, nullptr)(is_wanted);
  return true;
}

} // namespace troupe
