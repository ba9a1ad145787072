#pragma once

// Decides who reads the index, and when it changes. Readers are searches and the saver; they run on other
// threads, in turns of a few milliseconds. A part of the index changes only while no search that reads it is
// open, and the saver is between two turns or writes another part. A change may go on on another thread as a
// writer, which keeps all others out of its parts. The arrangement of the parts changes between the turns of
// the slow searches that it does not concern. Decision 30 gives the reasons for the rules.

#include "base/fair_shares.hpp"
#include "search/engine/part_set.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>

namespace troupe {

/// Takes events and returns actions. An event only records what has happened; afterwards the owner runs
/// next_action() until there is none. An action may cause further events. The gate itself calls only the
/// functions that answer its questions, such as search::parts, and those must cause no event.
///
/// A search waits for a thread, for a writer of its parts, for the earlier changes of its parts, and while
/// the index has half of a transaction. It passes such a change, which means that it runs first, if the
/// change has to wait long anyway. It then has to give up when it holds that change up, or after
/// passing_turns_max turns. A search that needs a second turn is slow, and has to give up at that point if
/// too many are. One that has given up begins again as soon as there is room for a slow one, without waiting
/// for a thread. A search is refused only if the gate is full(), or if its time ends first; close() drops all
/// that wait.
///
/// Parties share the room for slow searches, their turns, and the room for waiting ones. A slow search also
/// has to give up if its party has more of them than it leaves for another, whose search waits to begin
/// again.
///
/// A reader is open from its beginning until end() or repeat(). The gate has one owner.
class index_gate {
public:
  /// Identifies an open search, saver or writer.
  using reader = std::uint64_t;
  using part_set = troupe::search::part_set;
  using action = std::function<void()>;
  struct search {
    /// The action that hands the search to a worker, or ends the reader if it needs none. `is_slow` is true
    /// when it begins again after repeat().
    std::function<void(reader, bool is_slow)> begin;
    /// Returns whether the result is still needed. Is asked before each further turn, and by
    /// index_gate::expire().
    std::function<bool()> is_wanted;
    /// The action for a waiting search that index_gate::expire() removes. It may be null only if that never
    /// happens. Until then, an unwanted search may begin too.
    action expire = {};
    /// Returns the parts that it would read if it began now. Returns nothing if further changes have to come
    /// first, because the index has half of a transaction.
    std::function<std::optional<part_set>()> parts = part_set::all;
    party_id party = {};
    /// The action for a waiting search that make_room_for() removes. It may be null only if that never
    /// happens.
    action displace = {};
  };
  /// Returns the parts that a change would touch if it were made now.
  using changed_parts = std::function<part_set()>;
  /// Returns whether a change would leave these parts as they are.
  using spares_parts = std::function<bool(const part_set&)>;

  /// The most slow searches that are open for each thread. A slow search is one that needs a second turn. It
  /// holds a worker and the memory of its matches.
  static constexpr std::size_t slow_per_thread = 4;
  /// The most turns of a search that passes a change. More would slow down those for which the change waits.
  static constexpr std::size_t passing_turns_max = 16;
  static constexpr std::size_t waiting_max = 4'096;

  /// `threads` is the most searches in their first turn. A paused search goes on only while fewer searches
  /// than that run, or while no slow one does.
  explicit index_gate(std::size_t threads) : threads_(threads) {}

  /// Returns the number of searches that wait to begin, or to begin again.
  std::size_t waiting() const { return waiting_.size() + repeats_.size(); }
  bool full() const { return waiting() >= waiting_max; }
  /// Returns whether a search of this party may be added. If the gate is full, that takes the place of the
  /// newest waiting search of a party with more of them, whose search::displace becomes due.
  bool make_room_for(party_id party);
  /// Queues a search. After close() it is dropped without any action.
  /// Precondition: not full().
  void add_search(search one);
  /// Opens a reader for a job of the saver. is_wanted() is asked before each further turn. The first turn
  /// begins at once, so call this from a change of these parts.
  reader add_saver(std::function<bool()> is_wanted, part_set parts = part_set::all());
  /// Opens a writer, which keeps all others out of these parts until end(). Call this from a change of them.
  reader add_writer(part_set parts);
  /// Queues an action that is due when nobody reads or writes these parts. A saver between two turns
  /// does not count as reading. Earlier searches of these parts run first, and those of other parts begin
  /// first, except those that are held up themselves or wait to begin again. Changes of different parts do
  /// not wait for each other.
  void change(action what, changed_parts parts = part_set::all);
  /// Queues a change of all parts, like change(). But a slow search whose parts it spares stays open, and
  /// only pauses between two turns.
  void rearrange(action what, spares_parts spares);

  /// Pauses a reader that has used up its turn, until the action answer(true) lets it go on. answer(false)
  /// means that it has to give up: it is no longer wanted, too many searches are slow, it may not pass a
  /// change any longer, or it is a search and the gate is closed. With `parts`, the saver names those that it
  /// reads from now on. After false the reader is still open, until end() or repeat(). Precondition: `who` is
  /// an open search or saver, and is not paused.
  void next_turn(reader who, std::function<void(bool)> answer, std::optional<part_set> parts = {});
  /// Removes a reader that has finished or given up. Precondition: it is
  /// open, and does not wait for the answer of next_turn().
  void end(reader who);
  /// Removes a search that has given up, and queues it to begin again as a slow one, when there is room for
  /// that and no change of its parts waits. After close() it is only removed. The precondition is that of
  /// end().
  void repeat(reader who);
  /// Removes the waiting searches that are no longer wanted, whose search::expire becomes due.
  void expire();
  /// Returns the next change, beginning or turn that is possible, or null. The gate takes it as done, so run
  /// it before the next call. Ask also when search::parts() may have another answer without any event.
  action next_action();
  /// Drops the waiting searches and all later ones, without answering them, and gives open searches no
  /// further turn. Changes and the saver go on.
  void close();

private:
  /// Searches and changes are numbered in the order in which they come.
  using arrival = std::uint64_t;
  enum class kind : std::uint8_t {
    quick, ///< a search in its first turn
    slow,  ///< a search that was granted a further turn, or has begun again
    saver,
    writer,
  };
  struct waiting_search {
    arrival number;
    search what;
  };
  struct waiting_change {
    arrival number;
    action what;
    changed_parts parts;
    spares_parts spares = {}; ///< null: it is no rearrangement
  };
  struct open_reader {
    kind is;
    waiting_search of;
    part_set parts;
    bool passes = false; ///< it came after a change of its parts that waits
    std::size_t turns = 1;
    std::function<void(bool)> answer = {}; ///< set while it waits for a turn; null: it has one
    std::uint64_t resumed = 0;             ///< the larger, the later it was last given a further turn
    bool is_ousted = false;                ///< it gives up its room for the search of another party
  };
  /// What the earlier changes mean for a search: none concerns it, it may pass them, or it has to wait.
  enum class way : std::uint8_t { free, passes, blocked };

  /// Removes and returns the first waiting change that may_change().
  action next_change();
  /// Returns whether the change can be made now. It waits for the open readers of its parts, except paused
  /// ones that may_pause_for() it, and for earlier changes of them that are not held. It also waits for the
  /// earlier searches that read its parts or could begin, unless those wait for a writer or for further
  /// changes.
  bool may_change(const waiting_change& one) const;
  /// Returns whether the reader may stay open during the change, if it is between two turns. That is so for
  /// the saver, and for a slow search that a rearrangement spares and that passes no change.
  static bool may_pause_for(const open_reader& reader, const waiting_change& change);
  /// Returns whether a change of `parts` has to wait long, so that later searches may pass it. It does if it
  /// waits for a writer, for a slow search that passes no change or, with `counts_saver`, for a turn of the
  /// saver.
  bool is_held(const waiting_change& change, const part_set& parts, bool counts_saver = true) const;
  /// Returns whether a writer has one of these parts.
  bool has_writer(const part_set& parts) const;
  /// Returns how the waiting changes before arrival `number` affect a search or change of these parts. A
  /// writer of the parts always blocks it.
  way way_of(arrival number, const part_set& parts) const;
  /// Returns the parts of a waiting search and its way, or nothing if it may not begin now. A search that
  /// begins again as a slow one passes no change, whenever that has come.
  std::optional<std::pair<part_set, way>> beginning_of(const waiting_search& one, kind as) const;
  /// Opens the first search of `from` that may begin, and whose party has at most so many slow searches.
  action begin_one(std::deque<waiting_search>& from, kind as, std::size_t slow_max = SIZE_MAX);
  /// Opens a search that waits to begin again, of the party with the fewest slow ones. If there is no room,
  /// it may make a paused search of the party with the most give up.
  action share_slow_room();
  /// Returns false for a search that passes a change and has used up its turns or is blocked by now. Returns
  /// true for all other readers.
  bool may_go_on(const open_reader& one) const;
  /// Answers the first paused search that need not stay paused for a rearrangement, of the party that has
  /// waited longest for a turn. That takes a free thread, except that one slow search may always run.
  action resume_search();
  /// Answers the first paused saver, unless a writer or a change of its parts comes first. A job that is no
  /// longer wanted is refused without regard to changes.
  action resume_saver();
  /// Forgets an open reader, and returns its arrival number and callbacks.
  waiting_search remove(reader who);
  bool has_slow_room() const { return slow_ < threads_ * slow_per_thread; }

  std::size_t threads_;
  std::uint64_t last_ = 0; ///< the last number given to an arrival, a reader or a turn
  std::map<reader, open_reader> readers_;
  std::size_t quick_ = 0; ///< the number of open readers of kind::quick
  std::size_t slow_ = 0;  ///< the same for kind::slow, paused ones included
  fair_shares<reader> slow_shares_;
  std::deque<reader> paused_searches_;
  std::deque<reader> paused_savers_;
  std::deque<waiting_search> waiting_;
  std::deque<waiting_search> repeats_; ///< searches that wait to begin again
  std::list<waiting_change> changes_;
  std::deque<action> refusals_; ///< of turns, and of searches whose time has ended
  bool closed_ = false;
};

} // namespace troupe
