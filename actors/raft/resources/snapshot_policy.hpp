#pragma once

// When a node writes a snapshot, and how much of the log it keeps before it. A snapshot is written when the
// log has become as long as the last snapshot, so that snapshots write no more bytes to the disk than the log
// does, however large the state is.

#include "raft/output.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>

namespace troupe {

struct snapshot_limits {
  std::uint64_t log_bytes = 256u << 20;  ///< no snapshot is due before the log is this long ...
  std::uint64_t log_entries = 1'000'000; ///< ... or has this many entries
  /// Always kept before a snapshot, as far as they fit into a quarter of log_bytes.
  std::uint64_t keep_entries = 10'000;
  std::uint64_t heard_ticks_max = 400; ///< a follower that is silent for longer counts as away
};

/// Pure; one owner. Bytes of the log are entry::cost().
class snapshot_policy {
public:
  explicit snapshot_policy(const snapshot_limits& limits) : limits_(limits) {}

  /// The state is that of this snapshot: at the start of the node, or when one of the leader was installed.
  void reset(const snapshot_meta& newest, std::uint64_t bytes) {
    newest_ = newest;
    before_ = newest.index;
    bytes_ = bytes;
    log_bytes_ = log_bytes_at_begin_ = 0;
    small_from_ = small_from_at_begin_ = newest.index + 1;
    marks_.clear();
    earlier_.assign(1, {all_bytes_, newest.index});
  }
  /// The log has `bytes` more, up to the entry `last`.
  void log_grew(index_t last, std::uint64_t bytes) {
    log_bytes_ += bytes;
    all_bytes_ += bytes;
    if (marks_.empty() || all_bytes_ >= marks_.back().first + limits_.log_bytes / 64)
      marks_.emplace_back(all_bytes_, last);
    while (marks_.size() > 1 && marks_[0].first + limits_.log_bytes / 4 < all_bytes_)
      marks_.pop_front();
  }

  /// The length of the log in bytes and in entries, and the size of the newest snapshot, are measured in
  /// units of the limits. A snapshot is due when the log is as long as the newest snapshot, and at least one
  /// unit.
  bool is_due(index_t applied) const {
    auto entries = applied.value - std::min(applied.value, newest_.index.value);
    auto wanted = std::max(1.0, part(bytes_, limits_.log_bytes));
    return std::max(part(log_bytes_, limits_.log_bytes), part(entries, limits_.log_entries)) >= wanted;
  }
  /// A snapshot of what is applied now is being written.
  void begun() {
    log_bytes_at_begin_ = log_bytes_;
    small_from_at_begin_ = marks_.empty() ? small_from_ : marks_.front().second + 1;
  }
  /// The snapshot is durable.
  void written(const snapshot_meta& newest, std::uint64_t bytes) {
    before_ = newest_.index;
    newest_ = newest;
    bytes_ = bytes;
    log_bytes_ -= std::exchange(log_bytes_at_begin_, 0);
    if (all_bytes_ - log_bytes_ > earlier_.back().first + limits_.log_bytes / 64)
      earlier_.emplace_back(all_bytes_ - log_bytes_, newest.index);
    forget_earlier();
    small_from_ = std::min(small_from_at_begin_, newest.index + 1);
  }

  /// Tells how many bytes a follower gets with a snapshot beyond those of its file, which are the values on
  /// disk. Up to that length the log is the cheaper way for it to catch up.
  void set_value_bytes(std::uint64_t bytes) {
    value_bytes_ = bytes;
    forget_earlier();
  }

  /// The first entry to be kept in the log. A leader keeps the entries that its followers need, so that one
  /// that installs a snapshot can continue from the log. For a follower that is away it keeps only the log
  /// after the second newest snapshot, or as much as the values on disk. `has_space`: the disk has space for
  /// these entries and the next snapshot. Without it, followers that lack entries are sent the newest
  /// snapshot.
  index_t first_kept(const raft::status& s, bool has_space, bool disk_full) const {
    if (disk_full) return newest_.index + 1;
    auto first = newest_.index - std::min(limits_.keep_entries, newest_.index.value) + 1;
    first = std::max(first, small_from_);
    if (!has_space) return first;
    for (auto& f : s.followers) {
      bool away = f.ticks_since_contact > limits_.heard_ticks_max;
      // A new leader does not know what a silent follower has.
      const auto [bytes_before, reach] = earlier_.front();
      const bool may_catch_up = all_bytes_ - bytes_before < value_bytes_ && (f.needs > reach || !f.match);
      const auto after = may_catch_up ? std::min(reach, before_) : before_;
      first = std::min(first, away ? std::max(f.needs, after + 1) : f.needs);
    }
    return first;
  }

  /// Index 0: there is none.
  const snapshot_meta& newest() const { return newest_; }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t usual_log_bytes() const { return 2 * std::max(limits_.log_bytes, bytes_); }

private:
  static double part(std::uint64_t of, std::uint64_t limit) {
    return static_cast<double>(of) / static_cast<double>(std::max<std::uint64_t>(limit, 1));
  }

  void forget_earlier() {
    while (earlier_.size() > 1 && earlier_.front().first + value_bytes_ < all_bytes_)
      earlier_.pop_front();
  }

  snapshot_limits limits_;
  snapshot_meta newest_;
  index_t before_; ///< the snapshot before the newest
  std::uint64_t bytes_ = 0;
  std::uint64_t log_bytes_ = 0;          ///< of the log after the newest snapshot
  std::uint64_t log_bytes_at_begin_ = 0; ///< log_bytes_ at the last begun(); likewise small_from_at_begin_
  /// The log from here to the newest snapshot is no longer than a quarter of limits_.log_bytes.
  index_t small_from_;
  index_t small_from_at_begin_;
  std::uint64_t all_bytes_ = 0;                         ///< of all entries that were ever in the log
  std::deque<std::pair<std::uint64_t, index_t>> marks_; ///< all_bytes_ at entries of the last quarter
  std::uint64_t value_bytes_ = 0;
  /// These are all_bytes_ and the index at each snapshot within the last value_bytes_ of the log.
  std::deque<std::pair<std::uint64_t, index_t>> earlier_{{0, index_t{}}};
};

} // namespace troupe
