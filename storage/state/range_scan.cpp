#include "storage/state/range_scan.hpp"

#include "storage/state/key_counts.hpp"

#include <algorithm>
#include <compare>

namespace troupe::storage {

namespace {

std::strong_ordering order_by(sort_target target, const range_selection::item& a,
                              const range_selection::item& b) {
  switch (target) {
  case sort_target::create_revision: return a.value->create_revision.value <=> b.value->create_revision.value;
  case sort_target::mod_revision: return a.value->mod_revision.value <=> b.value->mod_revision.value;
  case sort_target::version: return a.value->number() <=> b.value->number();
  case sort_target::value: return a.bytes.view() <=> b.bytes.view();
  case sort_target::key: break;
  }
  return a.key <=> b.key;
}

} // namespace

void scan_range(const key_space& keys, key_span range, revision_t at, bool reverse, scan_budget& budget,
                const version_visitor& visit) {
  if (!budget.spend_range() || (!range.end.empty() && range.start >= range.end)) return;
  const auto& counts = keys.counts();
  const auto& map = counts.keys();
  auto first = map.lower_bound(key_probe{range.start});
  auto last = range.end.empty() ? map.end() : map.lower_bound(key_probe{range.end});
  for (std::size_t deleted = 0; first != last;) {
    const auto slot = reverse ? --last : first++;
    const auto* v = visible(slot->newest, at);
    if (v || !slot->newest->tombstone()) { // a key that was created after `at` costs as much
      if (!budget.spend_keys(1) || (v && !visit(slot->key.view(), *v))) return;
    } else if (++deleted % key_counts::skip_period == 0) {
      if (reverse)
        last = counts.skip_deleted_back(first, slot, at);
      else
        first = counts.skip_deleted(slot, last, at);
    }
  }
}

range_selection select_range(const key_space& keys, const range_operation& wanted, revision_t at,
                             scan_budget& budget) {
  const std::size_t limit = wanted.limit ? std::size_t{*wanted.limit} : SIZE_MAX;
  const bool sorts = wanted.sort != sort_target::key && limit != 0;
  range_selection selected;
  auto& items = selected.items;
  scan_range(keys, key_span::range(wanted.start, wanted.end), at, wanted.reverse, budget,
             [&](std::string_view key, const version& v) {
               if (!wanted.filter.accepts(v.create_revision, v.mod_revision)) return true;
               items.push_back({key, &v});
               if (!sorts) return items.size() <= limit;
               return wanted.sort != sort_target::value || budget.spend_bytes(v.value.size());
             });
  if (budget.exceeded()) return {};
  if (sorts && wanted.sort == sort_target::value)
    for (auto& item : items)
      item.bytes = item.value->value.loaded();
  const auto kept = std::min(limit, items.size());
  if (sorts)
    std::partial_sort(items.begin(), items.begin() + static_cast<std::ptrdiff_t>(kept), items.end(),
                      [&](const auto& a, const auto& b) {
                        const auto order = order_by(wanted.sort, a, b);
                        return std::is_eq(order) ? a.key < b.key : std::is_lt(order) != wanted.reverse;
                      });
  selected.more = kept < items.size();
  items.resize(kept);
  return selected;
}

query_result answer_by_scan(const key_space& keys, const range_query& q, revision_t at) {
  const range_operation wanted{q.start, q.end,   std::max(q.limit, 1U), q.keys_only, q.reverse, false,
                               q.sort,  q.filter};
  scan_budget budget;
  const auto selected = select_range(keys, wanted, at, budget);
  query_result answer{
      .code = query_outcome::ok, .revision = at, .compacted = keys.oldest_readable(), .items = {}};
  if (budget.exceeded()) answer.code = query_outcome::too_large;
  std::size_t bytes = 0;
  for (const auto& item : selected.items) {
    bytes += item.key.size() + (q.keys_only ? 0 : item.value->value.size());
    if (!answer.items.empty() && bytes > q.bytes_max) break;
    answer.items.push_back(as_key_value(item.key, *item.value, !q.keys_only));
  }
  answer.more = selected.more || answer.items.size() < selected.items.size();
  return answer;
}

} // namespace troupe::storage
