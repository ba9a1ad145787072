#pragma once

// The state that the records of the log add up to. The writer updates it when it stages a record, and
// recovery rebuilds it from the records. Both use the same checks, so the writer never writes a record that
// recovery would refuse.

#include "base/entry.hpp"
#include "base/result.hpp"
#include "storage/log/segment.hpp"

#include <vector>

namespace troupe::storage {

/// Every change fails with invalid_argument, and changes nothing, if it violates a precondition stated at wal
/// (storage/log/wal.hpp).
class wal_state {
public:
  result<void> append(const entry& e);
  result<void> save(const hard_state& state);
  result<void> truncate_suffix(index_t from);
  result<void> set_snapshot(const snapshot_pointer& pointer);

  /// The state in a segment's head. Earlier entries are unknown.
  static wal_state from(const segment_head& head);
  /// The head of a new segment. The caller sets sequence, segment_bytes and previous_end.
  segment_head head() const;

  const hard_state& hard() const { return hard_; }
  const snapshot_meta& snapshot() const { return snapshot_; }
  index_t first_kept() const { return first_kept_; }
  index_t last() const { return last_; }
  term_t last_term() const { return last_term_; }
  /// Entries up to this index were in removed segments. Must be below first_kept after the whole log was
  /// read.
  index_t missing_to() const { return missing_to_; }
  const std::vector<term_run>& term_runs() const { return term_runs_; }
  /// 0 if the entry is not in the log.
  term_t term_at(index_t index) const;
  const membership& members() const { return memberships_.back().members; }
  /// The memberships of entries above the snapshot.
  std::vector<membership_at> later_memberships() const;
  index_t members_index() const { return memberships_.back().index; }

private:
  void drop_after(index_t last);
  void drop_terms_below_first();

  hard_state hard_;
  snapshot_meta snapshot_;
  index_t first_kept_{1};
  index_t last_;
  /// 0 if its entry was in a removed segment; only during recovery, before a truncation record
  term_t last_term_;
  index_t missing_to_;
  std::vector<term_run> term_runs_; ///< known entries only; one element per change of term
  /// Never empty. The first element is the newest membership at or before the snapshot; the others may still
  /// be truncated away.
  std::vector<membership_at> memberships_{{index_t{}, membership{}}};
};

} // namespace troupe::storage
