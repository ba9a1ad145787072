#pragma once

#include "command/query.hpp"
#include "storage/state/range_count.hpp"
#include "storage/state/range_scan.hpp"
#include "storage/state/value_test.hpp"

#include <optional>

namespace troupe::storage {

/// Answers a range_query at one revision, with its count, in steps. The key space may be written between two
/// steps, if that revision stays readable.
class range_page {
public:
  /// `oldest` is the compacted revision that the answer reports. With `is_shown`, the page and its count
  /// have only the values that pass this test.
  range_page(const range_query& q, revision_t at, revision_t oldest, const value_test& is_shown = {});

  /// Returns whether the page is complete.
  bool advance(const key_space& keys, work_budget& step);
  /// Returns the complete page, without expiries and vectors.
  query_result take() { return std::move(page_); }

private:
  void fill_page();
  bool count_shown(const key_space& keys, work_budget& step);

  bool keys_only_;
  scan_budget budget_;
  std::optional<range_selection> selection_; ///< none: the items are on the page, or none are wanted
  std::optional<key_ranges::range> counted_; ///< none: no count is wanted
  std::optional<range_count> count_;
  version_test is_shown_;
  std::optional<range_cursor> tested_; ///< counts in place of `count_` if there is `is_shown_`
  query_result page_;
};

} // namespace troupe::storage
