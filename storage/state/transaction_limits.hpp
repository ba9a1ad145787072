#pragma once

#include "base/feature_level.hpp"
#include "command/outcome.hpp"
#include "storage/state/range_scan.hpp"

#include <optional>
#include <string_view>

namespace troupe::storage {

/// Counts what one transaction has scanned and returned, and keeps the reason for which it is refused. These
/// are apply rules, which a transaction outside of the log follows too.
class transaction_limits {
public:
  /// `budget` is what the compares of the transaction have left.
  transaction_limits(bool is_rich, feature_level level, scan_budget budget)
      : is_rich_(is_rich), level_(level), budget_(budget) {}

  bool is_rich() const { return is_rich_; }
  feature_level level() const { return level_; }
  /// The transaction is refused when it is exceeded.
  scan_budget& budget() { return budget_; }
  /// The value for a result; nothing if `v` is null, or if the results are too large by now. That refuses a
  /// rich transaction.
  std::optional<key_value> value_for_result(std::string_view key, const version* v, bool with_value = true);
  bool results_too_large() const { return result_bytes_ > limits::result_bytes_max; }

  /// The transaction will have no effect. The remaining operations still run unless is_decided(), because of
  /// several refusals the one of the highest rank wins, and the first only among equals.
  void refuse(outcome why, std::string cause = {});
  /// Returns command_result::cause for the verdict.
  const std::string& cause() const { return cause_; }
  bool is_decided() const;
  /// Returns the refusal, or outcome::applied, after the last operation.
  outcome verdict();

private:
  bool is_rich_;
  feature_level level_;
  scan_budget budget_;
  std::size_t result_bytes_ = 0;
  outcome refusal_ = outcome::applied;
  std::string cause_;
};

} // namespace troupe::storage
