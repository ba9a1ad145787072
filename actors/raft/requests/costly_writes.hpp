#pragma once

// Admits writes by their work. Entries are applied in the order of the log, so a small write waits for all
// that were proposed before it. A node therefore proposes costly writes only while the work of those that it
// has proposed, and not applied, is small. The others wait here in their order, and light writes pass them.

#include "storage/state/work.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace troupe {

struct write_work_limits {
  storage::work_t light = 250'000; ///< A write of at most this work never waits.
  /// The most work that the costly writes on their way may have together. A write that is alone may exceed
  /// it.
  storage::work_t window = 20'000'000;
};

/// Does no I/O, and is not thread-safe. It knows writes only by their numbers, and pending_writes bounds how
/// many there are. In all methods, the caller passes as `on_the_way` the sum of the charges of the writes
/// that have been admitted and are not answered yet, and the charge for the backlogs of peers.
class costly_writes {
public:
  /// The work of a write. It is empty if the work depends on the state, and is not known yet.
  using estimate = std::optional<storage::work_t>;
  /// A write that may go on, and what it counts for until it is answered.
  struct admitted {
    std::uint64_t number;
    storage::work_t charge;
  };

  explicit costly_writes(write_work_limits limits) : limits_(limits) {}

  /// Returns how much of the window a write takes: 0 if it is light, all of it if its work is unknown, and
  /// otherwise its work.
  storage::work_t charge_of(estimate work) const {
    if (!work) return limits_.window;
    return *work <= limits_.light ? 0 : *work;
  }
  /// Returns whether a new write has to be queued with add(): it is not light, and either others wait or it
  /// does not fit into the window.
  bool must_wait(estimate work, storage::work_t on_the_way) const {
    return charge_of(work) != 0 && (!waiting_.empty() || !fits(work, on_the_way));
  }
  /// Queues a write. Writes are admitted in the order of their numbers.
  void add(std::uint64_t number, estimate work);
  void remove(std::uint64_t number) { waiting_.erase(number); }
  bool empty() const { return waiting_.empty(); }

  /// Returns the next waiting writes of unknown work, at most estimated_at_once. The caller has them
  /// estimated and then calls estimated(); until it does, this returns none.
  std::vector<std::uint64_t> to_estimate();
  /// Takes the estimates for the writes of the last to_estimate(), in their order. If there are fewer, the
  /// other writes will be returned again. Removes and returns the writes that turn out to be light.
  /// Precondition: there are not more estimates than writes.
  std::vector<std::uint64_t> estimated(const std::vector<storage::work_t>& work);
  /// Removes and returns the oldest write if it fits into the window. Otherwise it returns nothing, even if a
  /// later one would fit.
  std::optional<admitted> admit_next(storage::work_t on_the_way);

private:
  static constexpr std::size_t estimated_at_once = 256;

  /// Returns whether the window has room for the write. An empty window has room for any write.
  bool fits(estimate work, storage::work_t on_the_way) const {
    return on_the_way == 0 || on_the_way + charge_of(work) <= limits_.window;
  }

  write_work_limits limits_;
  std::map<std::uint64_t, estimate> waiting_;
  std::vector<std::uint64_t> unknown_;    ///< still to be estimated; some may have left `waiting_`
  std::vector<std::uint64_t> estimating_; ///< being estimated; some may have left `waiting_`
};

} // namespace troupe
