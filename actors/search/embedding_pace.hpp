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
  void time_passed(std::int64_t now_ms) { now_ms_ = std::max(now_ms_, now_ms); }

  bool is_paused() const { return now_ms_ < resume_ms_; }
  void pause_for(std::int64_t ms) { resume_ms_ = now_ms_ + ms; }
  /// Returns the time for which the embedder has to send itself a tick, unless one is on its way.
  std::optional<std::int64_t> next_own_tick() {
    if (options_.own_tick_ms == 0 || now_ms_ < own_tick_due_ms_) return std::nullopt;
    return own_tick_due_ms_ = std::max(resume_ms_, now_ms_ + options_.own_tick_ms);
  }

  /// Call before a batch, with the newest revision. Returns whether it has paused for the sake of writes.
  bool gives_way(revision_t newest) {
    const auto rest_ms = std::exchange(rest_ms_, 0);
    are_writes_ = std::exchange(written_, newest) != newest;
    if (!are_writes_ || rest_ms <= 0) return false;
    pause_for(rest_ms);
    return true;
  }
  /// A worker asks for this rest after its part of a batch.
  void rest_for(std::int64_t ms) { rest_ms_ = std::max(rest_ms_, ms); }
  void batch_ended() {
    threads_ = are_writes_ && rest_ms_ > 0 ? (threads_ + 1) / 2 : std::min(threads_ + 1, options_.threads);
  }

  /// These are fewer than the options allow while writes need the cores.
  std::size_t threads() const { return threads_; }
  /// A batch is so many times as large as the options say. Between two batches all threads wait for the log,
  /// so they are long while there are no writes to give way to.
  std::size_t batch_scale() const {
    constexpr std::size_t without_writes = 4;
    return threads_ * (are_writes_ || threads_ == 1 ? 1 : without_writes);
  }

  /// Allows one warning a minute, since an endpoint may be unavailable for long.
  bool may_warn() {
    if (now_ms_ < next_warning_ms_) return false;
    next_warning_ms_ = now_ms_ + 60'000;
    return true;
  }

private:
  const embedder_options& options_;
  std::int64_t now_ms_ = 0;
  std::int64_t own_tick_due_ms_ = 0;
  std::int64_t resume_ms_ = 0;
  std::int64_t rest_ms_ = 0;
  std::int64_t next_warning_ms_ = 0;
  std::size_t threads_ = 1;
  bool are_writes_ = false; ///< There were some before the last batch.
  revision_t written_;      ///< This was the newest write when the last batch began.
};

} // namespace troupe
