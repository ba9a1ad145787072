#include "storage/state/range_scan.hpp"

#include <algorithm>
#include <compare>

namespace troupe::storage {

range_selection::range_selection(const range_operation& wanted, revision_t at, room answer,
                                 version_test is_shown)
    : cursor_(key_span::range(wanted.start, wanted.end), at, wanted.reverse), filter_(wanted.filter),
      is_shown_(std::move(is_shown)), sort_(wanted.sort), reverse_(wanted.reverse),
      keys_only_(wanted.keys_only), limit_(wanted.limit ? std::size_t{*wanted.limit} : SIZE_MAX),
      room_(answer) {}

std::size_t range_selection::bytes_of(const item& one) const {
  return one.key.size() + (keys_only_ ? 0 : one.value->value.size()) + room_.item_charge;
}

/// Keys that are otherwise equal come in ascending order, also in a reversed selection.
bool range_selection::comes_before(std::string_view key, const version& v, const blob& bytes,
                                   const item& other) const {
  auto order = std::strong_ordering::equal;
  switch (sort_) {
  case sort_target::create_revision:
    order = v.create_revision.value <=> other.value->create_revision.value;
    break;
  case sort_target::mod_revision: order = v.mod_revision.value <=> other.value->mod_revision.value; break;
  case sort_target::version: order = v.number() <=> other.value->number(); break;
  case sort_target::value: order = bytes.view() <=> other.bytes.view(); break;
  case sort_target::key: break;
  }
  return std::is_eq(order) ? key < other.key : std::is_lt(order) != reverse_;
}

auto range_selection::order() const {
  return [this](const item& a, const item& b) { return comes_before(a.key, *a.value, a.bytes, b); };
}

/// Returns whether the scan goes on.
bool range_selection::add_in_key_order(std::string_view key, const version& v, work_budget& step) {
  if (!is_full()) {
    step.spend(work::of_lookup);
    bytes_ += bytes_of(items_.emplace_back(item{std::string{key}, &v}));
  } else if (room_.ends_scan) {
    return false;
  }
  return !exceeds_limit();
}

void range_selection::add_sorted(std::string_view key, const version& v, work_budget& step) {
  const auto bytes = sort_ == sort_target::value ? v.value.loaded() : blob{};
  if (v.value.is_handle()) step.spend(static_cast<work_t>(bytes.size()) * work::of_parsed_byte);
  if (is_full() && !comes_before(key, v, bytes, items_.front())) return;
  step.spend(2 * work::of_visit);
  bytes_ += bytes_of(items_.emplace_back(item{std::string{key}, &v, bytes}));
  std::push_heap(items_.begin(), items_.end(), order());
  while (items_.size() > limit_ || bytes_ - bytes_of(items_.front()) > room_.bytes_max) {
    std::pop_heap(items_.begin(), items_.end(), order());
    bytes_ -= bytes_of(items_.back());
    items_.pop_back();
  }
  unsorted_ = items_.size();
}

bool range_selection::advance(const key_space& keys, scan_budget& budget, work_budget& step) {
  const auto consider = [&](std::string_view key, const version& v) {
    if (!filter_.accepts(v.create_revision, v.mod_revision)) return true;
    if (is_shown_ && !is_shown_(key, v, step)) return true;
    ++matches_;
    if (!sorts()) return add_in_key_order(key, v, step);
    if (sort_ == sort_target::value && !budget.spend_bytes(v.value.size())) return false;
    add_sorted(key, v, step);
    return true;
  };
  has_scanned_ = has_scanned_ || cursor_.advance(keys, budget, step, consider);
  if (!has_scanned_) return false;
  if (budget.exceeded()) return true;
  while (unsorted_ > 1) {
    std::pop_heap(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(unsorted_--), order());
    step.spend(work::of_lookup);
    if (step.is_used_up()) break;
  }
  return unsorted_ <= 1;
}

} // namespace troupe::storage
