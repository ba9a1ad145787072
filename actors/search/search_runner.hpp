#pragma once

// Shares one thread among searches, so that a slow one does not hold up quick ones. A search that has used up
// its turn is suspended, and goes on between other messages. The indexes must not change meanwhile, so
// changes wait for the suspended searches, and no further search is suspended while a change waits.

#include "actors/search/fiber.hpp"
#include "search/documents/pace.hpp"

#include <chrono>
#include <deque>
#include <memory>

namespace troupe {

/// Work (search/documents/pace.hpp) after which a search is suspended.
struct search_turns {
  std::int64_t first = 2'000'000; ///< enough for most searches
  std::int64_t further = 500'000;
};

/// Used by one actor. Destroy it before the indexes.
class search_runner final : public search::work_meter {
public:
  struct job {
    /// Searches and answers. May be given up at any pace::spend(), and then be called again.
    std::function<void()> run;
    /// Asked before each further turn. True: it has answered that the time is over.
    std::function<bool()> gives_up;
  };

  /// Each holds the memory of its matches.
  static constexpr std::size_t suspended_max = 4;
  static constexpr std::size_t waiting_max = 4'096;

  explicit search_runner(search_turns turns) : turns_(turns) {}

  bool full() const { return waiting_.size() >= waiting_max; }
  /// Whether step() has something to do.
  bool busy() const { return !suspended_.empty() || !waiting_.empty(); }

  /// Gives a search its first turn. If it needs more and cannot be suspended, it waits and begins again.
  /// Precondition: not full().
  void start(job search);
  /// Calls a function that changes the indexes: at once, or from step() when no search is suspended.
  void when_idle(std::function<void()> change);
  /// Gives one search a turn.
  void step();

  /// For the search that runs: how long its turns have taken so far.
  std::chrono::steady_clock::duration time_used() const;

private:
  struct started {
    job search;
    std::unique_ptr<fiber> stack;
    std::chrono::steady_clock::duration used = {};
  };

  void used_up() override;
  /// Returns whether the search has ended.
  bool take_turn(started& one, bool is_first);
  bool may_suspend() const { return changes_.empty() && suspended_.size() < suspended_max; }

  search_turns turns_;
  started* running_ = nullptr;
  std::chrono::steady_clock::time_point turn_began_;
  std::unique_ptr<fiber> spare_;
  std::deque<started> suspended_;
  std::deque<job> waiting_;
  std::deque<std::function<void()>> changes_; ///< at most one of each kind
};

} // namespace troupe
