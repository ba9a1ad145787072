#pragma once

// When an index is saved. The file is written whole, so a save has to be paid for by writes of a fixed
// share of its size. That share is also about what a restart has to index again.

#include <algorithm>
#include <cstdint>

namespace troupe {

class save_schedule {
public:
  /// Fewer unsaved bytes are not worth a periodic save: they are indexed again in a tenth of a second.
  static constexpr std::uint64_t unsaved_bytes_least = 1 << 20;
  /// A save is worthwhile when the unsaved bytes reach the size of the index divided by this.
  static constexpr std::uint64_t unsaved_share = 32;
  /// The same divisor for the save when the node stops.
  static constexpr std::uint64_t unsaved_share_at_stop = 128;
  /// An index up to this size is saved in a tenth of a second.
  static constexpr std::uint64_t small_index_bytes = 16 << 20;
  /// After so long without a change, the writes have paused.
  static constexpr std::int64_t quiet_ms = 3'000;
  /// While writes go on, a worthwhile save is put off at least this long.
  static constexpr std::int64_t period_ms = 60'000;

  /// `gap_ms`: the least time from the end of a save until is_due() allows the next.
  explicit save_schedule(std::int64_t gap_ms = 0) : gap_ms_(gap_ms) {}

  /// Returns whether to save now: enough is unsaved, the gap after the last save is over, and the writes have
  /// paused or the save has been put off long enough. Call it about once a second. `unsaved` is the bytes
  /// written since the last save, and `size` the bytes of the index.
  bool is_due(std::int64_t now_ms, std::uint64_t unsaved, std::uint64_t size) {
    if (unsaved != unsaved_) changed_ms_ = now_ms;
    unsaved_ = unsaved;
    if (unsaved < std::max(unsaved_bytes_least, size / unsaved_share)) {
      worthwhile_ms_ = 0;
      return false;
    }
    if (worthwhile_ms_ == 0) worthwhile_ms_ = now_ms;
    // Under writes, saving takes at most a twentieth of the time.
    const auto patience_ms = std::max(period_ms, 20 * took_ms_);
    return now_ms >= earliest_ms_ &&
           (now_ms - changed_ms_ >= quiet_ms || now_ms - worthwhile_ms_ >= patience_ms);
  }
  /// Returns whether to save when the node stops. A small index is saved after any change.
  static bool is_due_at_stop(std::uint64_t unsaved, std::uint64_t size) {
    return unsaved > (size <= small_index_bytes ? 0 : size / unsaved_share_at_stop);
  }

  /// Records the end of a save. is_due() then waits four times as long as it took, or five minutes if it
  /// failed (`saved` is false), and at least `gap_ms`.
  void ended(std::int64_t began_ms, std::int64_t now_ms, bool saved) {
    took_ms_ = now_ms - began_ms;
    earliest_ms_ = now_ms + std::max(gap_ms_, saved ? 4 * took_ms_ : 5 * period_ms);
    worthwhile_ms_ = 0;
  }

private:
  std::int64_t gap_ms_;
  std::uint64_t unsaved_ = 0;      ///< as in the last is_due()
  std::int64_t changed_ms_ = 0;    ///< when `unsaved_` last changed
  std::int64_t worthwhile_ms_ = 0; ///< since when enough is unsaved; 0: it is not
  std::int64_t earliest_ms_ = 0;   ///< no save is due before this time
  std::int64_t took_ms_ = 0;       ///< the duration of the last save
};

} // namespace troupe
