#include "net/transport/loop_turns.hpp"

#include <utility>

namespace troupe::net {

bool loop_turns::admits(std::size_t bytes) {
  if (!post) return true;
  auto& own = lane_for(bytes);
  if (!own.waiting.empty() || own.spent >= turn_bytes) return false;
  spend(own, bytes);
  return true;
}

void loop_turns::defer(std::size_t bytes, std::function<void()> step) {
  lane_for(bytes).waiting.emplace_back(bytes, std::move(step));
}

void loop_turns::spend(lane& in, std::size_t bytes) {
  in.spent += bytes + bytes_of_step;
  if (!std::exchange(is_posted_, true)) post([this] { timed([this] { next_turn(); }); });
}

void loop_turns::next_turn() {
  is_posted_ = false;
  for (auto& one : lanes_)
    for (one.spent = 0; !one.waiting.empty() && one.spent < turn_bytes;) {
      const auto [bytes, step] = std::move(one.waiting.front());
      one.waiting.pop_front();
      spend(one, bytes);
      step();
    }
}

} // namespace troupe::net
