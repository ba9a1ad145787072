#pragma once

// The writes that this node has accepted and not yet answered, by the number in the proposal id of their log
// entry.

#include "base/deadline.hpp"
#include "messages/requests.hpp"
#include "storage/state/work.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

namespace troupe {

struct pending_write {
  enum class phase {
    queued,   ///< in costly_writes
    held,     ///< until there is room for it, and for those before it
    waiting,  ///< for a leader to be known
    proposed, ///< in this node's log
    forwarded ///< sent to the leader
  };

  answer_sink_actor caller;
  std::uint64_t id = 0; ///< the caller's request id
  blob command;
  /// The most that the values which it computes from stored ones, as a patch does, can add to the state.
  std::size_t computed_bytes = 0;
  std::shared_ptr<const write_warnings> warnings; ///< for the answer; null: none
  bool of_member = false;                         ///< its caller is member_caller
  bool warns_of_vectors = false; ///< that were not accepted, because its caller does not see their results
  bool never_held = false;       ///< it cannot grow the state, and may make room
  bool uses_reserve = false;     ///< It was not held only because of write_room::reserve_bytes.
  storage::work_t charge = 0;    ///< as in costly_writes; 0 while it is queued
  phase state = phase::waiting;
  /// How often the write was put into a log or sent to a leader and not refused there. While it is not 0, the
  /// write may be applied, now or later. Proposing it again is harmless: every node applies a proposal id
  /// once (storage/state/proposal_table.hpp).
  unsigned unresolved_attempts = 0;
  deadline no_leader; ///< refused if it is neither proposed nor sent by then
  deadline due;

  /// Whether it may be proposed.
  bool has_room() const { return state != phase::queued && state != phase::held; }
};

/// What the node's memory allows at the moment. One write may exceed each, unless `bytes` is 0.
struct write_room {
  std::size_t bytes = SIZE_MAX; ///< of the commands that are not held
  std::size_t computed_bytes = SIZE_MAX;
  std::size_t held_bytes = SIZE_MAX;
  /// So many bytes of small writes go on although there is no room, or although others are held. Then they
  /// are held too, until a write has had room again. So they cannot keep the others waiting for ever.
  std::size_t reserve_bytes = 0;
};

/// Bounded by count and bytes. The memory alarm stops only writes that are not proposed yet, so the computed
/// bytes of the others have the same bound, and both have to fit the write_room. These are mostly far too
/// high estimates: a write beyond them is not refused but held, and later ones behind it. One owner.
class pending_writes {
public:
  /// A larger write does not use write_room::reserve_bytes.
  static constexpr std::size_t small_bytes_max = 4 << 10;

  pending_writes(std::size_t count_max, std::size_t bytes_max)
      : count_max_(count_max), bytes_max_(bytes_max) {}

  /// Returns the new write's number (base/proposal_number.hpp), or none when the table is full. `committed`:
  /// an index up to which the log is known to be committed. A write that `was_queued` has had its place among
  /// the held bytes, and keeps it.
  std::optional<std::uint64_t> add(pending_write w, index_t committed, bool was_queued = false);
  /// The replicated state no longer remembers which of the numbers in use were applied: the next write gets a
  /// number from the newest committed index, also while others are outstanding.
  void renew_numbers() { renew_ = true; }
  pending_write* find(std::uint64_t number);
  /// Removes and returns the write; none if it was answered before.
  std::optional<pending_write> remove(std::uint64_t number);

  void set_room(const write_room& now) { room_ = now; }
  bool would_hold(const pending_write& w) const {
    return !w.never_held && (!held_.empty() || !has_room_for(w));
  }
  /// The numbers of the held writes, in their order.
  std::vector<std::uint64_t> held() const { return {held_.begin(), held_.end()}; }
  /// The held writes that have room now, in their order. They go on to wait for a leader.
  std::vector<std::uint64_t> release_held();
  /// The numbers of writes that wait for a leader, in the order in which they were accepted.
  std::vector<std::uint64_t> waiting() const;
  /// The leader, or the link to it, is gone. What was proposed or sent may be lost, so every write waits to
  /// be proposed again.
  void leader_lost();

  struct overdue_write {
    pending_write write;
    bool not_applied; ///< certain: it was not and will not be applied
    std::uint64_t number;
  };
  /// Removes and returns the writes that have to be answered now without a result.
  std::vector<overdue_write> remove_overdue(std::int64_t now_ms);

  std::size_t size() const { return writes_.size(); }
  /// The sum of pending_write::charge.
  storage::work_t charges() const { return charges_; }

private:
  static bool is_overdue(pending_write& w, std::int64_t now_ms);

  std::uint64_t next_number(index_t committed) const;
  bool has_room_for(const pending_write& w) const;
  bool fits_reserve(const pending_write& w) const;
  void forget(std::uint64_t number, const pending_write& w);

  std::size_t count_max_;
  std::size_t bytes_max_;
  write_room room_;
  std::size_t bytes_ = 0;
  std::size_t held_bytes_ = 0;    ///< of these, the writes that are queued or held
  std::size_t passing_bytes_ = 0; ///< of these, the writes that use the reserve
  std::size_t reserve_used_ = 0;  ///< by those, and by all others since a write last had room
  storage::work_t charges_ = 0;
  std::size_t computed_bytes_ = 0; ///< of the writes that are not held
  std::set<std::uint64_t> held_;
  std::uint64_t last_number_ = 0;
  bool renew_ = false;
  std::uint64_t last_unresolved_ = 0; ///< the largest number of a removed write that may be in a log
  std::unordered_map<std::uint64_t, pending_write> writes_;
};

} // namespace troupe
