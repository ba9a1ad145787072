#pragma once

// The parts of a transaction that may visit many keys. A transaction of the log runs each in one step, and
// one that only reads in several, between which the key space may be written.

#include "command/operations/compare.hpp"
#include "storage/state/range_count.hpp"
#include "storage/state/transaction_limits.hpp"

#include <optional>

namespace troupe::storage {

/// Evaluates a compare at one revision. The compare has to live as long.
class compare_scan {
public:
  compare_scan(const compare& condition, revision_t at) : condition_(&condition), at_(at) {}

  /// Returns whether it holds, after the last step. That is meaningless if the budget is exceeded.
  std::optional<bool> advance(const key_space& keys, scan_budget& budget, work_budget& step);

private:
  const compare* condition_;
  revision_t at_;
  std::optional<range_cursor> cursor_;
  std::optional<bool> all_hold_; ///< none: it has met no key yet
};

/// Runs a range_operation, which has to live as long.
class range_operation_scan {
public:
  /// The revisions that the transaction sees.
  struct revisions {
    revision_t oldest;
    revision_t newest;  ///< before the transaction
    revision_t present; ///< with its own writes
  };

  range_operation_scan(const range_operation& op, revisions seen);

  /// Returns the result after the last step. It is not used if the transaction is refused.
  std::optional<range_result> advance(const key_space& keys, transaction_limits& limits, work_budget& step);

private:
  bool add_items(transaction_limits& limits, work_budget& step);
  bool add_count(const key_space& keys, scan_budget& budget, work_budget& step);

  const range_operation* op_;
  revisions seen_;
  range_selection selection_;
  bool has_selected_ = false;
  std::optional<range_count> count_;
  std::optional<std::uint64_t> present_keys_;
  range_result result_;
};

} // namespace troupe::storage
