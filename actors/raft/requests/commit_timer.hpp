#pragma once

// How long entries take from their proposal to their commit, measured at the leader.

#include "base/duration_histogram.hpp"
#include "base/ids.hpp"

#include <chrono>
#include <cstddef>
#include <deque>

namespace troupe {

/// Measures one entry for each tick at most, so that the clock is not read for every write. The entry is
/// chosen by time and not by number, and the next one does not wait for it: so a slow second weighs as much
/// as a fast one. One owner; no decision may depend on these times.
class commit_timer {
public:
  using time_point = std::chrono::steady_clock::time_point;
  /// Entries that are measured at a time.
  static constexpr std::size_t entries_max = 256;

  /// The log of the leader of `term`.
  struct log_state {
    term_t term;
    index_t last;
    index_t commit;
  };

  /// The next entry is to be measured.
  void tick() { due_ = true; }

  /// Call after events that can have appended or committed entries, while this node leads. `now` returns a
  /// time_point, and is only called when an entry begins or ends to be measured.
  template <class Clock>
  void leading(const log_state& log, Clock now) {
    if (log.term != seen_.term) {
      // Entries of a former term may have been replaced.
      measured_.clear();
      seen_ = log;
      return;
    }
    if (!measured_.empty() && measured_.front().index <= log.commit) {
      const time_point committed = now();
      for (; !measured_.empty() && measured_.front().index <= log.commit; measured_.pop_front())
        times_.add(committed - measured_.front().proposed);
    }
    if (due_ && log.last > seen_.last && measured_.size() < entries_max) {
      measured_.push_back({log.last, now()});
      due_ = false;
    }
    seen_ = log;
  }

  const duration_histogram& times() const { return times_; }

private:
  struct entry {
    index_t index;
    time_point proposed;
  };

  bool due_ = false;
  log_state seen_; ///< as of the last call
  std::deque<entry> measured_;
  duration_histogram times_;
};

} // namespace troupe
