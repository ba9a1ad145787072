#pragma once

#include "command/query.hpp"
#include "storage/state/range_count.hpp"
#include "storage/state/range_scan.hpp"

#include <optional>

namespace troupe::storage {

/// Answers a range_query at one revision, with its count, in steps. The key space may be written between two
/// steps, if that revision stays readable.
class range_page {
public:
  /// `oldest` is the compacted revision that the answer reports.
  range_page(const range_query& q, revision_t at, revision_t oldest);

  /// Returns whether the page is complete.
  bool advance(const key_space& keys, work_budget& step);
  /// Returns the complete page, without expiries and vectors.
  query_result take() { return std::move(page_); }

private:
  void fill_page();

  bool keys_only_;
  scan_budget budget_;
  std::optional<range_selection> selection_; ///< none: the items are on the page, or none are wanted
  std::optional<key_ranges::range> counted_; ///< none: no count is wanted
  std::optional<range_count> count_;
  query_result page_;
};

} // namespace troupe::storage
