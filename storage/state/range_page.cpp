#include "storage/state/range_page.hpp"

#include <algorithm>

namespace troupe::storage {

range_page::range_page(const range_query& q, revision_t at, revision_t oldest, const value_test& is_shown)
    : keys_only_(q.keys_only),
      budget_(q.scans() ? scan_budget{} : scan_budget::unlimited()), page_{.revision = at,
                                                                           .compacted = oldest,
                                                                           .items = {}} {
  if (is_shown)
    is_shown_ = [is_shown](std::string_view key, const version& v, work_budget& step) {
      return is_shown(as_key_value(key, v, true), step);
    };
  if (q.count != count_mode::none) counted_ = {q.start, q.end};
  if (q.count == count_mode::only) return;
  selection_.emplace(
      range_operation{q.start, q.end, std::max(q.limit, 1U), q.keys_only, q.reverse, false, q.sort, q.filter},
      at, range_selection::room{q.bytes_max}, is_shown_);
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

bool range_page::count_shown(const key_space& keys, work_budget& step) {
  if (!tested_) {
    tested_.emplace(key_span::range(counted_->start, counted_->end), page_.revision, false);
    page_.count = 0;
  }
  auto unlimited = scan_budget::unlimited();
  return tested_->advance(keys, unlimited, step, [&](std::string_view key, const version& v) {
    if (is_shown_(key, v, step)) ++*page_.count;
    return true;
  });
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
  if (is_shown_) return count_shown(keys, step);
  page_.count =
      count_in_steps(keys, key_span::range(counted_->start, counted_->end), page_.revision, count_, step);
  return page_.count.has_value();
}

} // namespace troupe::storage
