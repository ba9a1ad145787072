#pragma once

// Keeps the turns of the front end's event loop short. Its work is counted, as that of the storage is, and
// what does not fit into a turn waits for the next. Between two turns the loop serves all sockets, so a small
// request, which is not counted at all, waits for a few turns at most.

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>

namespace troupe::net {

/// For the thread of the event loop. Steps for few bytes and steps for many have a lane each, so that the
/// event of a lock does not wait for large values. Within a lane, steps run in their order.
class loop_turns {
public:
  using clock = std::chrono::steady_clock;

  /// An answer or a write of at most this size is small.
  static constexpr std::size_t small_bytes = std::size_t{32} << 10;
  /// The most bytes that one step should handle. It is also what each lane gets in a turn.
  static constexpr std::size_t turn_bytes = std::size_t{512} << 10;
  /// A step costs about a system call, and so counts as this many bytes more than it handles.
  static constexpr std::size_t bytes_of_step = std::size_t{4} << 10;

  /// Runs its argument in a later turn. While it is not set, every step runs at once.
  std::function<void(std::function<void()>)> post;
  /// If set, it is told when each timed turn has begun and ended.
  std::function<void(clock::time_point, clock::time_point)> on_turn;

  /// Counts a step that handles so many bytes, and returns true, if it may run now. If not, call defer().
  bool admits(std::size_t bytes);
  /// The queues have no bound of their own: a connection has one write at most, and a request one answer.
  void defer(std::size_t bytes, std::function<void()> step);
  /// Drops the steps that wait.
  void clear() { lanes_ = {}; }

  /// Calls `work`, and reports that as a turn.
  template <class Work>
  void timed(Work work) const {
    if (!on_turn) return work();
    const auto began = clock::now();
    work();
    on_turn(began, clock::now());
  }

private:
  struct lane {
    std::size_t spent = 0; ///< in this turn
    std::deque<std::pair<std::size_t, std::function<void()>>> waiting;
  };

  lane& lane_for(std::size_t bytes) { return lanes_.at(bytes <= small_bytes ? 0 : 1); }
  void spend(lane& in, std::size_t bytes);
  void next_turn();

  std::array<lane, 2> lanes_;
  bool is_posted_ = false; ///< a call of next_turn()
};

} // namespace troupe::net
