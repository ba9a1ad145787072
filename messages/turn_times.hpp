#pragma once

// How long the turns of a node's actors take, for a metric and for the log of slow requests. No decision
// depends on it.

#include <chrono>
#include <functional>
#include <list>
#include <mutex>
#include <string>
#include <vector>

namespace troupe {

/// Says which request the turn of this thread works for. Only turns that may be long need to. The
/// function is called only if the turn is logged, at its end, so it has to own what it describes.
void name_turn(std::function<std::string()> request);

/// The turns of all actors with one name. Any thread may use it.
class turn_record {
public:
  using clock = std::chrono::steady_clock;
  using slow_handler = std::function<void(const std::string& line)>;
  /// longest() looks back at least this far, and less than twice as far.
  static constexpr std::chrono::seconds period{60};
  /// An actor has at most one line in the log in this time, unless a turn is twice as long as the last.
  static constexpr std::chrono::seconds line_period{10};

  /// Turns from `slow` on are described to `on_slow`; 0: none is.
  turn_record(std::string actor, clock::duration slow, slow_handler on_slow);

  const std::string& actor() const { return actor_; }
  /// Call it on the thread of the turn.
  void add(clock::time_point began, clock::time_point ended);
  clock::duration longest(clock::time_point now);

private:
  void begin_period_at(clock::time_point now);

  const std::string actor_;
  const clock::duration slow_;
  const slow_handler on_slow_;
  std::mutex mutex_; ///< of all that follow
  clock::time_point period_end_;
  clock::duration longest_{};
  clock::duration longest_before_{}; ///< in the period before this one
  clock::time_point next_line_;
  clock::duration last_logged_{};
};

/// The records of all actors of a node. Any thread may use it.
class turn_times {
public:
  /// The arguments are those of each turn_record.
  explicit turn_times(turn_record::clock::duration slow = {}, turn_record::slow_handler on_slow = {})
      : slow_(slow), on_slow_(std::move(on_slow)) {}

  /// Returns the record with this name, which lives as long as this object.
  turn_record& of(const std::string& actor);
  std::vector<turn_record*> all();

private:
  const turn_record::clock::duration slow_;
  const turn_record::slow_handler on_slow_;
  std::mutex mutex_;
  std::list<turn_record> records_;
};

/// Adds its own lifetime to a record as one turn, unless the record is null.
class timed_turn {
public:
  explicit timed_turn(turn_record* record) : record_(record) {
    if (record_ != nullptr) began_ = turn_record::clock::now();
  }
  timed_turn(const timed_turn&) = delete;
  timed_turn& operator=(const timed_turn&) = delete;
  ~timed_turn() {
    if (record_ != nullptr) record_->add(began_, turn_record::clock::now());
  }

private:
  turn_record* record_;
  turn_record::clock::time_point began_;
};

} // namespace troupe
