#pragma once

#include "actors/search/embedder_options.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace troupe {

/// Decides when an embedder begins its next batch and how large that is, so that it gives way to writes.
/// Times are milliseconds of the steady clock.
class embedding_pace {
public:
  explicit embedding_pace(const embedder_options& options) : options_(options) {}

  std::int64_t now_ms() const { return now_ms_; }
  /// Advances the clock. An earlier time is ignored.
  void time_passed(std::int64_t now_ms) { now_ms_ = std::max(now_ms_, now_ms); }

  bool is_paused() const { return now_ms_ < resume_ms_; }
  /// Pauses for `ms` from now, in place of any current pause. So 0 ends a pause.
  void pause_for(std::int64_t ms) { resume_ms_ = now_ms_ + ms; }
  /// Returns the time at which the embedder has to send itself a tick, which is not before the end of a
  /// pause, and counts that tick as sent. Returns nothing if one is on its way, or if own ticks are turned
  /// off.
  std::optional<std::int64_t> next_own_tick() {
    if (options_.own_tick_ms == 0 || now_ms_ < own_tick_due_ms_) return std::nullopt;
    return own_tick_due_ms_ = std::max(resume_ms_, now_ms_ + options_.own_tick_ms);
  }

  /// Begins the rest that the workers have asked for if there were writes since the last call, and returns
  /// whether it did. Otherwise that rest is dropped. Call it before each batch, with the newest revision.
  bool gives_way(revision_t newest) {
    const auto rest_ms = std::exchange(rest_ms_, 0);
    are_writes_ = std::exchange(written_, newest) != newest;
    if (!are_writes_ || rest_ms <= 0) return false;
    pause_for(rest_ms);
    return true;
  }
  /// Notes the rest that a worker asks for after its part of a batch. The longest one counts.
  void rest_for(std::int64_t ms) { rest_ms_ = std::max(rest_ms_, ms); }
  /// Halves threads(), rounding up, if there were writes and a worker has asked for a rest. Otherwise adds
  /// one thread, up to the number in the options.
  void batch_ended() {
    threads_ = are_writes_ && rest_ms_ > 0 ? (threads_ + 1) / 2 : std::min(threads_ + 1, options_.threads);
  }

  /// Returns into how many parallel requests the next batch is divided. That starts at 1, and batch_ended()
  /// changes it.
  std::size_t threads() const { return threads_; }
  /// Returns the factor on the batch size of the options: threads(), or four times that if there are several
  /// and gives_way() last saw no writes. All threads wait for the log between two batches, so large ones pay.
  std::size_t batch_scale() const {
    constexpr std::size_t without_writes = 4;
    return threads_ * (are_writes_ || threads_ == 1 ? 1 : without_writes);
  }

  /// Returns true at most once a minute. This limits warnings, since an endpoint may be unavailable for long.
  bool may_warn() {
    if (now_ms_ < next_warning_ms_) return false;
    next_warning_ms_ = now_ms_ + 60'000;
    return true;
  }

private:
  const embedder_options& options_;
  std::int64_t now_ms_ = 0;
  std::int64_t own_tick_due_ms_ = 0;
  std::int64_t resume_ms_ = 0; ///< when the pause ends
  std::int64_t rest_ms_ = 0;   ///< the longest rest that was asked for since gives_way()
  std::int64_t next_warning_ms_ = 0;
  std::size_t threads_ = 1;
  bool are_writes_ = false; ///< the last call of gives_way() saw a new revision
  revision_t written_;      ///< the newest revision at that call
};

} // namespace troupe
