#pragma once

// Decides who reads the index, and when it changes. Readers are searches and the saver; they run on other
// threads, in turns of a few milliseconds. The index changes only while no search is open and the saver is
// between two turns. Decision 30 gives the reasons for the rules.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>

namespace troupe {

/// Used by one actor. Each function calls the callbacks that have become due, which may call the gate again.
class index_gate {
public:
  using reader = std::uint64_t;
  struct search {
    /// Hands it to a worker. False: it was answered without one.
    std::function<bool(reader, bool is_slow)> begin;
    /// Asked before each further turn. Must not call the gate.
    std::function<bool()> is_wanted;
  };

  /// A slow search is one that needs a second turn. It holds a worker and the memory of its matches.
  static constexpr std::size_t slow_per_thread = 4;
  static constexpr std::size_t waiting_max = 4'096;

  /// `threads`: how many first turns run at a time, and how many further ones.
  explicit index_gate(std::size_t threads) : threads_(threads) {}

  bool full() const { return waiting_.size() + repeats_.size() >= waiting_max; }
  /// Precondition: not full().
  void add_search(search one);
  /// The saver's first turn begins at once, so call this from a change, or for a job with an index of its
  /// own.
  reader add_saver(std::function<bool()> is_wanted);
  /// Calls the function when nobody reads. Each caller has at most one waiting.
  void change(std::function<void()> action);

  /// The reader has used up its turn. answer(false): it has to give up.
  void next_turn(reader who, std::function<void(bool)> answer);
  /// The reader has ended or given up.
  void end(reader who);
  /// As end(), and the search begins again when it may be slow.
  void repeat(reader who);
  /// Drops the waiting searches and all later ones, and gives the others no further turn.
  void close();

private:
  enum class kind : std::uint8_t {
    quick,   ///< in its first turn
    passing, ///< likewise, but it came after a change that waits
    slow,
    saver,
  };
  struct open_reader {
    kind is;
    search of;
    std::function<void(bool)> answer = {}; ///< null: it has a turn
  };

  void proceed();
  bool step();
  void begin(std::deque<search>& from, kind as);
  bool resume_saver();
  void resume_search();
  search remove(reader who);
  bool has_slow_room() const { return slow_ < threads_ * slow_per_thread; }

  std::size_t threads_;
  reader last_ = 0;
  std::map<reader, open_reader> readers_;
  std::size_t quick_ = 0; ///< of the readers, with those that pass
  std::size_t slow_ = 0;
  std::size_t savers_ = 0;
  std::deque<reader> paused_searches_;
  std::deque<reader> paused_savers_;
  std::deque<search> waiting_;
  std::deque<search> repeats_;
  std::deque<std::function<void()>> changes_;
  std::size_t ahead_ = 0; ///< of the waiting searches, those that came before the waiting changes
  bool closed_ = false;
  bool proceeding_ = false;
};

} // namespace troupe
