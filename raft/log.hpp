#pragma once

// The log in memory: the terms of all entries on disk, and the newest entries themselves.

#include "base/entry.hpp"
#include "raft/recovered.hpp"

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

namespace troupe::raft {

/// Entries first_index()..last_index() are on disk, or are being written (raft/durability.hpp). The term of
/// the entry before them may be known, so that they can be sent to a follower that has that entry. Memory:
/// the durable part of the tail is bounded in bytes; the terms take 16 bytes for each change of the term.
class log {
public:
  log(const recovered& from_disk, std::size_t tail_bytes_max);

  index_t first_index() const { return before_ + 1; }
  index_t last_index() const { return last_; }
  term_t last_term() const;
  /// The term of an entry, also of the one before the first if it is known; 0 for index 0. None: unknown.
  std::optional<term_t> term(index_t index) const;
  bool matches(index_t index, term_t term) const { return this->term(index) == term; }
  /// The largest index <= limit whose term is known and <= term; index 0 if there is none. Takes time in the
  /// number of terms, not of entries.
  index_t last_not_after(index_t limit, term_t term) const;

  /// Returns the first entry of each term, from first_index() on.
  const std::vector<term_run>& term_runs() const { return runs_; }

  void append(const entry& e);
  /// Removes the entries from `from` on.
  void truncate(index_t from);
  /// There is a snapshot at meta.index, and the entries before first_kept are removed. first_kept never
  /// decreases.
  void compact(const snapshot_meta& meta, index_t first_kept);
  /// The snapshot replaces the whole log.
  void reset(const snapshot_meta& meta);

  const snapshot_meta& snapshot() const { return snapshot_; }
  /// The newest membership in the log, committed or not (§6 of the paper). Valid until the log changes.
  const membership& members() const { return memberships_.back().members; }
  /// The membership before the newest one; null: unknown. Valid until the log changes.
  const membership* members_before() const {
    return memberships_.size() > 1 ? &memberships_[memberships_.size() - 2].members : nullptr;
  }
  index_t members_index() const { return memberships_.back().index; }
  /// The entry with members_before(); 0 if that is null.
  index_t members_before_index() const {
    return memberships_.size() > 1 ? memberships_[memberships_.size() - 2].index : index_t{};
  }

  /// The first entry in memory; last_index() + 1 if there is none.
  index_t tail_first() const { return last_ + 1 - tail_.size(); }
  /// The entries from lo up to hi that fit into bytes_max, at least one. Precondition: tail_first() <= lo <=
  /// hi <= last_index().
  std::vector<entry> slice(index_t lo, index_t hi, std::size_t bytes_max) const;
  /// Removes the oldest entries from memory while it is over the limit, up to the last durable one.
  void evict(index_t durable);
  /// Removes the entries before this one from memory. Precondition: they are durable.
  void drop_tail_before(index_t index);

private:
  const entry& at(index_t index) const { return tail_[index - tail_first()]; }

  const std::size_t tail_bytes_max_;
  snapshot_meta snapshot_;
  index_t before_;                    ///< first_index() - 1
  std::optional<term_t> before_term_; ///< its term
  index_t last_;
  std::vector<term_run> runs_; ///< ascending; the first starts at first_index()
  std::deque<entry> tail_;     ///< the newest entries, up to last_
  std::size_t tail_bytes_ = 0;
  std::vector<membership_at> memberships_; ///< never empty; the first one is at or before the snapshot
};

} // namespace troupe::raft
