#pragma once

// Decides when a write may be proposed. A write is admitted, waits, or is refused. It needs two things:
//
// * Room in the window, unless it is light. Entries are applied in the order of the log, so a small write
//   waits for all that were proposed before it. The window keeps the work of those small.
// * Room in memory, unless it cannot grow the state. The memory alarm stops only writes that are not proposed
//   yet, so the admitted ones have to fit.
//
// A write that lacks either waits: a light one in the lane, and any other in the queue. Each of the two keeps
// its order, and memory goes to the older of their first writes. While memory is short, for a write itself or
// for an earlier one, there are two exceptions. One that cannot grow the state goes at once, even beyond the
// window, because it may make room. And small light ones that compute no value go as they arrive, until they
// have used up a reserve.
//
// A write is refused if there are too many unanswered writes, or too many bytes of them, or if it would have
// to wait behind others that have too many bytes. Whoever owns a waiting write also refuses it when its time
// is over, or when the memory is full and it could grow the state. The leader may still refuse an admitted
// one.

#include "storage/state/work.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <variant>
#include <vector>

namespace troupe {

struct write_cost {
  std::size_t bytes = 0; ///< of the command
  /// The most that the values which it computes from stored ones, as a patch does, can add to the state.
  std::size_t computed_bytes = 0;
  /// Empty while it is not known, because it depends on the state. Then it counts as the whole window.
  std::optional<storage::work_t> work = 0;
  bool may_grow = true;
};

struct write_work_limits {
  storage::work_t light = 250'000; ///< A write of at most this work is light.
  storage::work_t window =
      20'000'000; ///< for all admitted writes that are not light; one alone may exceed it
};

/// What the node's memory allows at the moment. One write alone may exceed the first two, unless one is 0.
struct write_room {
  std::size_t bytes = SIZE_MAX;          ///< of the admitted commands that may grow the state
  std::size_t computed_bytes = SIZE_MAX; ///< of the admitted writes
  std::size_t waiting_bytes = SIZE_MAX;  ///< The waiting commands may also have what is left of `bytes`.
  /// It is renewed when a write has had room again, so small writes cannot keep the others waiting for ever.
  std::size_t reserve_bytes = 0;
};

/// Pure, with one owner. After any call, admit_next() may have further writes.
class write_admission {
public:
  /// A larger write does not use the reserve.
  static constexpr std::size_t small_bytes_max = 4 << 10;
  static constexpr std::size_t estimated_at_once = 256;

  /// What an admitted write holds until end().
  struct share {
    std::size_t bytes = 0;
    std::size_t computed_bytes = 0;
    storage::work_t work = 0; ///< of the window
    bool is_of_reserve = false;
    bool may_grow = true;
  };
  /// Names a waiting write. Later writes have larger ones.
  using ticket = std::uint64_t;
  struct refused {};

  /// The first two bound all unanswered writes. `bytes_max` also bounds write_room::computed_bytes.
  write_admission(std::size_t count_max, std::size_t bytes_max, write_work_limits work)
      : count_max_(count_max), bytes_max_(bytes_max), limits_(work) {}

  void set_room(const write_room& now) { room_ = now; }
  /// The part of the window that is taken because other voters are behind.
  void set_work_of_peers(storage::work_t work) { work_of_peers_ = work; }

  std::variant<share, ticket, refused> add(const write_cost& cost);
  /// Removes and returns a waiting write that is admitted now.
  std::optional<std::pair<ticket, share>> admit_next();
  /// Forgets a waiting write.
  void remove(ticket waiting);
  /// An admitted write has been answered.
  void end(const share& held);

  /// Returns waiting writes whose work is unknown. It returns no more until estimated() is called.
  std::vector<ticket> to_estimate();
  /// Takes the work of those writes, or of the first of them, in their order. Light ones move to the lane.
  void estimated(const std::vector<storage::work_t>& work);

  /// Whether the write would wait for memory, or use the reserve, if it could grow the state.
  bool lacks_memory_for(const write_cost& cost) const { return is_memory_awaited() || !fits_memory(cost); }
  bool waits_for_memory(ticket waiting) const;
  /// Whether a write waits in the queue although none of this node is in the window.
  bool waits_only_for_peers() const { return !queue_.empty() && admitted_.work == 0; }

private:
  using waiting_writes = std::map<ticket, write_cost>;

  /// Returns how much of the window a write takes, which is 0 if it is light.
  storage::work_t work_of(const write_cost& cost) const;
  bool fits_window(const write_cost& cost) const;
  bool fits_memory(const write_cost& cost) const;
  bool fits_reserve(const write_cost& cost) const;
  bool is_queue_due() const { return !queue_.empty() && fits_window(queue_.begin()->second); }
  bool is_memory_awaited() const;
  share admit(const write_cost& cost, bool is_of_reserve = false);

  std::size_t count_max_;
  std::size_t bytes_max_;
  write_work_limits limits_;
  write_room room_;
  storage::work_t work_of_peers_ = 0;

  share admitted_; ///< the sum of all shares, but only with the bytes that count towards the room
  std::size_t admitted_count_ = 0;
  std::size_t unanswered_bytes_ = 0; ///< of all shares
  std::size_t reserve_held_ = 0;     ///< by unanswered writes
  std::size_t reserve_used_ = 0;     ///< by those, and by all others since a write last had room

  waiting_writes queue_;
  waiting_writes lane_;
  std::set<ticket> not_growing_; ///< those of both that cannot grow the state
  std::size_t waiting_bytes_ = 0;
  ticket last_ticket_ = 0;
  ticket estimated_upto_ = 0;
  std::vector<ticket> estimating_;
};

} // namespace troupe
