#include "storage/state/range_page.hpp"

#include <algorithm>

namespace troupe::storage {

range_page::range_page(const range_query& q, revision_t at, revision_t oldest)
    : keys_only_(q.keys_only),
      budget_(q.scans() ? scan_budget{} : scan_budget::unlimited()), page_{.revision = at,
                                                                           .compacted = oldest,
                                                                           .items = {}} {
  if (q.count != count_mode::none) counted_ = {q.start, q.end};
  if (q.count == count_mode::only) return;
  selection_.emplace(
      range_operation{q.start, q.end, std::max(q.limit, 1U), q.keys_only, q.reverse, false, q.sort, q.filter},
      at, range_selection::room{q.bytes_max});
}

/// The first item is returned even if it does not fit.
void range_page::fill_page() {
  auto& items = selection_->items();
  if (!selection_->fits() && items.size() > 1) items.pop_back();
  page_.items.reserve(items.size());
  for (auto& item : items)
    page_.items.emplace_back(as_key_value({}, *item.value, !keys_only_)).key = std::move(item.key);
  page_.more = selection_->matches() > items.size();
}

bool range_page::advance(const key_space& keys, work_budget& step) {
  if (selection_) {
    if (!selection_->advance(keys, budget_, step)) return false;
    if (budget_.exceeded()) {
      page_.code = query_outcome::too_large;
      return true;
    }
    fill_page();
    selection_.reset();
  }
  if (!counted_) return true;
  page_.count =
      count_in_steps(keys, key_span::range(counted_->start, counted_->end), page_.revision, count_, step);
  return page_.count.has_value();
}

} // namespace troupe::storage
