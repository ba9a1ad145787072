#pragma once

// Reads of a range that may have to visit many more keys than they return. Their work is counted in keys
// that exist, which all nodes agree on, unlike on the deleted keys that they still keep.

#include "command/operations/range.hpp"
#include "storage/state/key_space.hpp"

#include <functional>
#include <string_view>
#include <vector>

namespace troupe::storage {

/// What one transaction or query may still visit. Once it is exceeded it stays so.
class scan_budget {
public:
  /// Each returns whether it was within the budget.
  bool spend_range() { return spend(ranges_, 1); }
  bool spend_keys(std::size_t keys) { return spend(keys_, keys); }
  bool spend_bytes(std::size_t bytes) { return spend(keys_, bytes / limits::scanned_key_bytes); }
  bool exceeded() const { return exceeded_; }

private:
  bool spend(std::size_t& left, std::size_t amount) {
    exceeded_ = exceeded_ || amount > left;
    if (!exceeded_) left -= amount;
    return !exceeded_;
  }

  std::size_t ranges_ = limits::ranges_max;
  std::size_t keys_ = limits::scanned_keys_max;
  bool exceeded_ = false;
};

/// Visits the keys that the range has at `at`, which may be the revision that is being written, until `visit`
/// returns false or the budget is exceeded.
void scan_range(const key_space& keys, key_span range, revision_t at, bool reverse, scan_budget& budget,
                const version_visitor& visit);

/// Valid until the next write.
struct range_selection {
  struct item {
    std::string_view key;
    const version* value;
    blob bytes = {}; ///< only for sorting by value
  };
  std::vector<item> items;
  bool more = false;
};

/// By the range, filter, order and limit of `wanted`. Meaningless if the budget is exceeded.
range_selection select_range(const key_space& keys, const range_operation& wanted, revision_t at,
                             scan_budget& budget);

/// As key_space::range(), with the query's order and filter.
query_result answer_by_scan(const key_space& keys, const range_query& q, revision_t at);

} // namespace troupe::storage
