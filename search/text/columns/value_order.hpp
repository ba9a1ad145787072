#pragma once

// An ordered index of one column: the positions of its facts, sorted by a key that is derived from their
// values. Several values may have the same key, so it only finds candidates. Decision 38 gives the reasons.
//
// It consists of sorted runs that never change, each for a stretch of the column. The facts behind the last
// stretch are not covered yet. Neighbouring runs of a similar size are merged, in steps.

#include "search/documents/number_set.hpp"

#include <functional>
#include <optional>

namespace troupe::search {

class value_order {
public:
  using key = std::uint32_t;
  /// Both bounds are inclusive.
  struct key_range {
    key least = 0;
    key most = 0;
  };
  /// Has the key in its upper half, and the position of the fact in the lower one.
  using entry = std::uint64_t;

  static std::uint32_t position_of(entry one) { return static_cast<std::uint32_t>(one); }
  static key key_of(entry one) { return static_cast<key>(one >> 32); }
  /// Neither falls when its argument grows.
  static key key_of_number(double number);
  static key key_of_time(double microseconds);
  /// Whether key_of_number() returns this key for a single number, as it does for small whole ones.
  static bool is_of_one_number(key of_number) { return of_number % 2 == 0; }

  /// The facts before this position are in the runs.
  std::size_t covered() const { return covered_; }
  /// Returns, for each run that has any, the entries whose keys are in the range. They are valid until the
  /// order changes.
  std::vector<std::span<const entry>> find(key_range keys) const;

  /// Takes one step: it merges runs, or else makes one of up to `work` further facts if at least `run_min`
  /// are not covered. key_at(position) returns the key of a fact. Returns false if there was nothing to do.
  bool advance(std::size_t facts, std::size_t run_min, std::size_t work,
               const std::function<key(std::size_t)>& key_at);
  /// The column has dropped the facts at all other positions, and has closed the gaps. Bit i of word w says
  /// whether it has kept the fact 64 * w + i.
  void keep(std::span<const std::uint64_t> kept);

  std::uint64_t memory_bytes() const;

private:
  using run = std::vector<entry>;
  struct merge {
    std::size_t first = 0; ///< the place of the first of the two runs
    std::size_t taken = 0; ///< from that one
    run merged = {};
  };

  void merge_some(std::size_t entries);

  std::vector<run> runs_; ///< in the order of their stretches
  std::size_t covered_ = 0;
  std::optional<merge> merge_;
};

} // namespace troupe::search
