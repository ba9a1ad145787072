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
    /// In place of begin(), if it is no longer wanted while it waits. Must not call the gate.
    std::function<void()> expire = {};
  };

  /// A slow search is one that needs a second turn. It holds a worker and the memory of its matches.
  static constexpr std::size_t slow_per_thread = 4;
  /// Of a search that passes a change. More would slow down those for which the change waits.
  static constexpr std::size_t passing_turns_max = 16;
  static constexpr std::size_t waiting_max = 4'096;

  /// `threads`: how many first turns run at a time, and how many further ones.
  explicit index_gate(std::size_t threads) : threads_(threads) {}

  std::size_t waiting() const { return waiting_.size() + repeats_.size(); }
  bool full() const { return waiting() >= waiting_max; }
  /// A slow search or the saver reads, so a change has to wait, and later searches may pass it.
  bool is_held() const { return slow_ > slow_passing_ || savers_ > paused_savers_.size(); }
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
  /// Ends the waiting searches that are no longer wanted.
  void expire();
  /// Drops the waiting searches and all later ones, and gives the others no further turn.
  void close();

private:
  enum class kind : std::uint8_t {
    quick, ///< in its first turn
    slow,
    saver,
  };
  struct open_reader {
    kind is;
    search of;
    bool passes = false; ///< it came after a change that waits
    std::size_t turns = 1;
    std::function<void(bool)> answer = {}; ///< null: it has a turn
  };

  void proceed();
  bool step();
  void begin(std::deque<search>& from, kind as, bool passes);
  bool may_go_on(const open_reader& one) const;
  bool resume_saver();
  void resume_search();
  search remove(reader who);
  bool has_slow_room() const { return slow_ < threads_ * slow_per_thread; }

  std::size_t threads_;
  reader last_ = 0;
  std::map<reader, open_reader> readers_;
  std::size_t quick_ = 0; ///< of the readers
  std::size_t slow_ = 0;
  std::size_t slow_passing_ = 0; ///< of the slow ones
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
