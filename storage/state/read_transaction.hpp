#pragma once

#include "command/outcome.hpp"
#include "storage/state/transaction_scans.hpp"

#include <optional>
#include <vector>

namespace troupe::storage {

/// Runs a transaction that only reads, outside of the log and in steps, with the result that it would have
/// had as an entry when it began. The key space may be written between two steps, if all revisions that were
/// readable then stay so.
class read_transaction {
public:
  /// The transaction has to live as long. Precondition (asserted): it only reads.
  read_transaction(const transaction& t, const key_space& keys, feature_level level);

  /// Returns the result after the last step.
  std::optional<command_result> advance(const key_space& keys, work_budget& step);

private:
  /// A transaction, or a nested one, that has begun.
  struct open_transaction {
    const transaction* of;
    std::size_t compared = 0;
    transaction_result result = {true, {}};

    bool compares() const { return result.succeeded && compared < of->compares.size(); }
    const std::vector<operation>& branch() const { return result.succeeded ? of->success : of->failure; }
  };

  void advance_compare(const key_space& keys, work_budget& step);
  void advance_operation(const key_space& keys, work_budget& step);
  command_result finish();

  range_operation_scan::revisions seen_;
  transaction_limits limits_;
  std::vector<open_transaction> open_; ///< the outermost first
  std::optional<compare_scan> compare_;
  std::optional<range_operation_scan> range_;
};

} // namespace troupe::storage
