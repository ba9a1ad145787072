#pragma once

// The order in which kept versions were written. The key space is ordered by key, and the feed of changes
// only reaches back to the start of the process (storage/state/change_feed.hpp). A watcher that wants older
// changes needs this table: one walk through the key space makes it, in bounded steps, for all watchers.
//
// It stores keys without values: 32 bytes per change, and the bytes of keys longer than 23. Not thread-safe.

#include "storage/state/key_space.hpp"
#include "storage/state/key_space_key.hpp"

#include <cstddef>
#include <deque>

namespace troupe::storage {

class past_changes {
public:
  /// More than one revision can have (change_feed.hpp).
  static constexpr std::size_t records_max = 1024 * 1024;

  struct record {
    revision_t revision;
    compact_key key;
  };

  /// The changes after `begin` up to `end`. Of more than `capacity`, those of the oldest revisions.
  past_changes(revision_t begin, revision_t end, std::size_t capacity = records_max)
      : begin_(begin), end_(end), capacity_(capacity) {}

  /// Visits or sorts about `work` versions. Returns whether the table is complete. The key space may be
  /// written and compacted between calls.
  bool advance(const key_space& keys, std::size_t work);
  bool complete() const { return position_.done && unsorted_ == 0; }

  /// Rises with compaction.
  revision_t begin() const { return begin_; }
  /// The last revision whose changes are in the table. Falls when the table is full.
  revision_t end() const { return end_; }
  /// By revision, when the table is complete.
  const std::deque<record>& records() const { return records_; }

private:
  void collect(const key_space& keys, std::size_t work);
  void add(revision_t revision, std::string_view key);
  void sort(std::size_t work);

  revision_t begin_;
  revision_t end_;
  std::size_t capacity_;
  /// The first `unsorted_` are a heap with the newest on top, because heapsort can be interrupted.
  std::deque<record> records_;
  std::size_t unsorted_ = 0;
  history_position position_;
  revision_t next_revision_; ///< of position_.next
};

} // namespace troupe::storage
