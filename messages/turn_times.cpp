#include "messages/turn_times.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

thread_local std::function<std::string()> request_of_turn;

} // namespace

void name_turn(std::function<std::string()> request) {
  request_of_turn = std::move(request);
}

turn_record::turn_record(std::string actor, clock::duration slow, slow_handler on_slow)
    : actor_(std::move(actor)), slow_(slow == clock::duration{} ? clock::duration::max() : slow),
      on_slow_(std::move(on_slow)) {}

void turn_record::begin_period_at(clock::time_point now) {
  if (now < period_end_) return;
  longest_before_ = now < period_end_ + period ? longest_ : clock::duration{};
  longest_ = {};
  period_end_ = now + period;
}

void turn_record::add(clock::time_point began, clock::time_point ended) {
  const auto took = ended - began;
  bool is_logged = false;
  {
    const std::lock_guard lock{mutex_};
    begin_period_at(ended);
    longest_ = std::max(longest_, took);
    is_logged = took >= slow_ && (ended >= next_line_ || took / 2 >= last_logged_);
    if (is_logged) {
      next_line_ = ended + line_period;
      last_logged_ = took;
    }
  }
  if (is_logged)
    on_slow_("slow turn: actor=" + actor_ + " ms=" + std::to_string(took / std::chrono::milliseconds{1}) +
             (request_of_turn ? " request: " + request_of_turn() : ""));
  request_of_turn = nullptr;
}

turn_record::clock::duration turn_record::longest(clock::time_point now) {
  const std::lock_guard lock{mutex_};
  begin_period_at(now);
  return std::max(longest_, longest_before_);
}

turn_record& turn_times::of(const std::string& actor) {
  const std::lock_guard lock{mutex_};
  const auto found = std::ranges::find(records_, actor, &turn_record::actor);
  return found != records_.end() ? *found : records_.emplace_back(actor, slow_, on_slow_);
}

std::vector<turn_record*> turn_times::all() {
  const std::lock_guard lock{mutex_};
  std::vector<turn_record*> found;
  for (auto& one : records_)
    found.push_back(&one);
  return found;
}

} // namespace troupe
