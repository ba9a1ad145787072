#pragma once

// Decides who reads the index, and when it changes. Readers are searches and the saver; they run on other
// threads, in turns of a few milliseconds. A part of the index changes only while no search that reads it is
// open, and the saver is between two turns or writes another part. A change may go on on another thread as a
// writer, which keeps all others out of its parts. The arrangement of the parts changes between the turns of
// the slow searches that it does not concern. Decision 30 gives the reasons for the rules.

#include "search/engine/part_set.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>

namespace troupe {

/// Used by one actor. Each function calls the callbacks that have become due, which may call the gate again.
class index_gate {
public:
  using reader = std::uint64_t;
  using part_set = troupe::search::part_set;
  struct search {
    /// Hands it to a worker. False: it was answered without one.
    std::function<bool(reader, bool is_slow)> begin;
    /// Asked before each further turn. Must not call the gate.
    std::function<bool()> is_wanted;
    /// In place of begin(), if it is no longer wanted while it waits. Must not call the gate.
    std::function<void()> expire = {};
    /// Returns the parts that it would read if it began now. Returns nothing if further changes have to come
    /// first, because the index has half of a transaction. Must not call the gate.
    std::function<std::optional<part_set>()> parts = part_set::all;
  };
  /// Returns the parts that a change would touch if it were made now. Must not call the gate.
  using changed_parts = std::function<part_set()>;
  /// Returns whether a change would leave these parts as they are. Must not call the gate.
  using spares_parts = std::function<bool(const part_set&)>;

  /// A slow search is one that needs a second turn. It holds a worker and the memory of its matches.
  static constexpr std::size_t slow_per_thread = 4;
  /// Of a search that passes a change. More would slow down those for which the change waits.
  static constexpr std::size_t passing_turns_max = 16;
  static constexpr std::size_t waiting_max = 4'096;

  /// `threads`: how many first turns run at a time, and how many further ones.
  explicit index_gate(std::size_t threads) : threads_(threads) {}

  std::size_t waiting() const { return waiting_.size() + repeats_.size(); }
  bool full() const { return waiting() >= waiting_max; }
  /// Precondition: not full().
  void add_search(search one);
  /// The saver's first turn begins at once, so call this from a change of these parts.
  reader add_saver(std::function<bool()> is_wanted, part_set parts = part_set::all());
  /// Keeps these parts to itself until end(). Call this from a change of them.
  reader add_writer(part_set parts);
  /// Calls the function when nobody reads these parts. A change does not wait for one of other parts.
  void change(std::function<void()> action, changed_parts parts = part_set::all);
  /// As change() of all parts, but a slow search whose parts it spares stays open, and only pauses between
  /// two turns.
  void rearrange(std::function<void()> action, spares_parts spares);

  /// The reader has used up its turn. answer(false): it has to give up. The saver may name other parts for
  /// its next turns.
  void next_turn(reader who, std::function<void(bool)> answer, std::optional<part_set> parts = {});
  /// The reader has ended or given up.
  void end(reader who);
  /// As end(), and the search begins again when it may be slow.
  void repeat(reader who);
  /// Ends the waiting searches that are no longer wanted.
  void expire();
  /// Does all that has become due. Call it when search::parts() may have another answer without a change.
  void proceed();
  /// Drops the waiting searches and all later ones, and gives the others no further turn.
  void close();

private:
  /// Searches and changes are numbered in the order in which they come.
  using arrival = std::uint64_t;
  enum class kind : std::uint8_t {
    quick, ///< in its first turn
    slow,
    saver,
    writer,
  };
  struct waiting_search {
    arrival number;
    search what;
  };
  struct waiting_change {
    arrival number;
    std::function<void()> action;
    changed_parts parts;
    spares_parts spares = {}; ///< null: it is no rearrangement
  };
  struct open_reader {
    kind is;
    waiting_search of;
    part_set parts;
    bool passes = false; ///< it came after a change of its parts that waits
    std::size_t turns = 1;
    std::function<void(bool)> answer = {}; ///< null: it has a turn
  };
  /// What the changes that came before a search mean for it.
  enum class way : std::uint8_t { free, passes, blocked };

  bool make_a_change();
  bool may_change(const waiting_change& one) const;
  /// Whether the reader may stay open during the change, if it is between two turns.
  static bool may_pause_for(const open_reader& reader, const waiting_change& change);
  /// Whether a change, which has these parts, has to wait long, so that later searches may pass it.
  bool is_held(const waiting_change& change, const part_set& parts, bool counts_saver = true) const;
  bool has_writer(const part_set& parts) const;
  way way_of(arrival number, const part_set& parts) const;
  bool begin_one(std::deque<waiting_search>& from, kind as);
  bool may_go_on(const open_reader& one) const;
  bool resume_search();
  bool resume_saver();
  waiting_search remove(reader who);
  bool has_slow_room() const { return slow_ < threads_ * slow_per_thread; }

  std::size_t threads_;
  std::uint64_t last_ = 0; ///< of arrivals and readers
  std::map<reader, open_reader> readers_;
  std::size_t quick_ = 0; ///< of the readers
  std::size_t slow_ = 0;
  std::deque<reader> paused_searches_;
  std::deque<reader> paused_savers_;
  std::deque<waiting_search> waiting_;
  std::deque<waiting_search> repeats_;
  std::list<waiting_change> changes_;
  bool closed_ = false;
  bool proceeding_ = false;
};

} // namespace troupe
