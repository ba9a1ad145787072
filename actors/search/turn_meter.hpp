#pragma once

// The side of index_gate that a reader's thread sees.

#include "actors/messages/indexer_messages.hpp"
#include "search/documents/pace.hpp"

#include <chrono>

namespace troupe {

/// Counts the work of a reader. When the work of a turn is used up, it asks the indexer for the next one, and
/// blocks until the answer.
class turn_meter final : public search::work_meter {
public:
  using clock = std::chrono::steady_clock;

  /// `turn` is the work allowed in each turn after the first, in the units of search::pace: roughly
  /// nanoseconds.
  turn_meter(indexer_actor indexer, std::int64_t turn) : indexer_(std::move(indexer)), turn_(turn) {}

  /// Calls work(), which reports to this meter, as the gate's `reader`; `first_turn` is the work allowed in
  /// its first turn. Returns false if it was refused a turn, in which case an exception has unwound work().
  template <class Work>
  bool run(std::uint64_t reader, std::int64_t first_turn, Work work) {
    reader_ = reader;
    return run_from(first_turn, work);
  }
  /// Like run(), but it never blocks, because there is no further turn.
  template <class Work>
  bool run_in_one_turn(std::int64_t turn, Work work) {
    reader_.reset();
    return run_from(turn, work);
  }
  /// Returns whether the last run took one turn with less than this work, apart from filling caches.
  bool has_spent_less_than(std::int64_t work) const { return first_turn_ && *first_turn_ - left() < work; }
  /// Ends the turn, and waits for one in which only these parts are read. Call it within work(). If the turn
  /// is refused, it throws as wait_for_turn() does, and run() returns false.
  void go_on_with(const search::part_set& parts) { wait_for_turn(parts); }
  /// Returns the time of a clock that stands still while the reader waits for a turn.
  clock::time_point now() const { return clock::now() - paused_; }

private:
  struct refused {};

  template <class Work>
  bool run_from(std::int64_t first_turn, Work& work) {
    first_turn_ = first_turn;
    allow(first_turn);
    try {
      work();
      return true;
    } catch (const refused&) {
      return false;
    }
  }
  void used_up() override { wait_for_turn(std::nullopt); }
  /// Blocks until the indexer grants the next turn, for `parts` or else for the same parts as before. Throws
  /// `refused` if the indexer refuses or has ended. A refusal is ignored while the work fills a cache.
  void wait_for_turn(std::optional<search::part_set> parts);

  indexer_actor indexer_;
  std::int64_t turn_;
  std::optional<std::uint64_t> reader_;    ///< none: there is no further turn
  std::optional<std::int64_t> first_turn_; ///< its allowance, until it has ended
  clock::duration paused_ = {};            ///< the total time spent waiting for turns
};

} // namespace troupe
