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
  storage::work_t light = 250'000;     ///< A write of at most this work never waits.
  storage::work_t window = 20'000'000; ///< of the costly writes that are on their way; one may exceed it
};

/// Pure; one owner. It knows writes by their numbers, and pending_writes bounds them.
class costly_writes {
public:
  /// None: the work depends on the state, and is not known yet.
  using estimate = std::optional<storage::work_t>;
  /// A write that may go on, and what it counts for until it is answered.
  struct admitted {
    std::uint64_t number;
    storage::work_t charge;
  };

  explicit costly_writes(write_work_limits limits) : limits_(limits) {}

  /// A write of unknown work fills the window.
  storage::work_t charge_of(estimate work) const {
    if (!work) return limits_.window;
    return *work <= limits_.light ? 0 : *work;
  }
  /// `on_the_way` is the sum of the charges of the writes that have gone on.
  bool must_wait(estimate work, storage::work_t on_the_way) const {
    return charge_of(work) != 0 && (!waiting_.empty() || !fits(work, on_the_way));
  }
  void add(std::uint64_t number, estimate work);
  void remove(std::uint64_t number) { waiting_.erase(number); }
  bool empty() const { return waiting_.empty(); }

  /// Returns the next writes whose work has to be estimated; none while estimated() is still to be called.
  std::vector<std::uint64_t> to_estimate();
  /// Takes the estimates for the first of those, and removes and returns the writes that are light.
  std::vector<std::uint64_t> estimated(const std::vector<storage::work_t>& work);
  /// Removes and returns the oldest write if it may go on.
  std::optional<admitted> admit_next(storage::work_t on_the_way);

private:
  static constexpr std::size_t estimated_at_once = 256;

  bool fits(estimate work, storage::work_t on_the_way) const {
    return on_the_way == 0 || on_the_way + charge_of(work) <= limits_.window;
  }

  write_work_limits limits_;
  std::map<std::uint64_t, estimate> waiting_;
  std::vector<std::uint64_t> unknown_;    ///< Some of them may have left `waiting_`.
  std::vector<std::uint64_t> estimating_; ///< likewise
};

} // namespace troupe
