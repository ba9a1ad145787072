#pragma once

// Audit lines for requests that lack a valid token or a permission. Anybody can cause them, so their rate is
// bounded, and one more line counts the rest.

#include "actors/audit.hpp"
#include "command/request.hpp"
#include "storage/state/access_table.hpp"

#include <utility>

namespace troupe {

class refusal_audit {
public:
  static constexpr std::int64_t period_ms = 10'000;
  static constexpr unsigned lines_max = 20; ///< in a period, for each of `forbidden` and `unauthenticated`

  /// Writes an audit line for a refusal of the kind `forbidden` or `unauthenticated`, and ignores other
  /// kinds. Beyond lines_max it only counts the refusal. The two kinds are counted apart, so that callers
  /// without a token cannot hide what a user has tried. `table` supplies the caller's name.
  void add(const storage::access_table& table, const principal& caller, const refusal& why) {
    if (why.kind != refusal_kind::forbidden && why.kind != refusal_kind::unauthenticated) return;
    const bool is_of_user = why.kind == refusal_kind::forbidden && !why.blames_connection;
    if ((is_of_user ? forbidden_ : unauthenticated_)++ < lines_max)
      audit("by={} was refused: {}", table.name_of(caller), why.detail);
    else
      ++left_out_;
  }

  /// Begins a new period if the last is over, and writes how many refusals got no line in it, if any did.
  void time_passed(std::int64_t now_ms) {
    if (now_ms < period_end_ms_) return;
    period_end_ms_ = now_ms + period_ms;
    forbidden_ = unauthenticated_ = 0;
    if (left_out_ != 0) audit("{} more requests were refused", std::exchange(left_out_, 0));
  }

private:
  std::int64_t period_end_ms_ = 0;
  std::uint64_t forbidden_ = 0;
  std::uint64_t unauthenticated_ = 0;
  std::uint64_t left_out_ = 0;
};

} // namespace troupe
