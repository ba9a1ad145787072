#include "storage/state/transaction_scans.hpp"

#include <algorithm>
#include <compare>

namespace troupe::storage {

namespace {

bool satisfies(std::strong_ordering order, compare_op op) {
  switch (op) {
  case compare_op::equal: return std::is_eq(order);
  case compare_op::not_equal: return std::is_neq(order);
  case compare_op::less: return std::is_lt(order);
  case compare_op::greater: return std::is_gt(order);
  }
  return false;
}

std::uint64_t number_of(const version* v, compare_target target) {
  if (v == nullptr) return 0;
  switch (target) {
  case compare_target::mod_revision: return v->mod_revision.value;
  case compare_target::create_revision: return v->create_revision.value;
  case compare_target::version: return v->number();
  case compare_target::exists: return 1;
  case compare_target::lease: return v->end().lease().value;
  case compare_target::value:
  case compare_target::number: break;
  }
  return 0;
}

bool holds_for_number(const version* v, const compare& c) {
  if (v == nullptr || v->value.size() > decimal::bytes_max) return false;
  const auto stored = decimal::read(v->value.loaded().view());
  const auto operand = decimal::read(c.value.view());
  return stored && operand && satisfies(stored->compare_to(*operand), c.op);
}

/// `v` is null for an absent key.
bool holds_for(const version* v, const compare& c) {
  if (v == nullptr && c.must_exist) return false;
  if (c.target == compare_target::number) return holds_for_number(v, c);
  if (c.target != compare_target::value) return satisfies(number_of(v, c.target) <=> c.number, c.op);
  if (v == nullptr) return c.op == compare_op::not_equal;
  return satisfies(v->value.loaded().view() <=> c.value.view(), c.op);
}

} // namespace

std::optional<bool> compare_scan::advance(const key_space& keys, scan_budget& budget, work_budget& step) {
  const auto& c = *condition_;
  if (!c.end) {
    step.spend(work::of_lookup);
    return holds_for(visible(keys.versions_of(c.key), at_), c);
  }
  if (!cursor_) cursor_.emplace(c.footprint().keys, at_, false);
  const auto test = [&](std::string_view, const version& v) {
    const auto compared = c.target == compare_target::number ? 2 * decimal::bytes_max
                                                             : std::min(c.value.size(), v.value.size());
    step.spend(static_cast<work_t>(compared / 8));
    all_hold_ = holds_for(&v, c);
    return *all_hold_ && budget.spend_bytes(compared);
  };
  if (!cursor_->advance(keys, budget, step, test)) return std::nullopt;
  return all_hold_ ? *all_hold_ : holds_for(nullptr, c);
}

range_operation_scan::range_operation_scan(const range_operation& op, revisions seen)
    : op_(&op), seen_(seen), selection_(op, op.at.value_or(seen.present),
                                        {limits::result_bytes_max, limits::result_item_charge, false}) {}

/// Returns whether all are in the result, or the transaction is refused for their size.
bool range_operation_scan::add_items(transaction_limits& limits, work_budget& step) {
  const auto& selected = selection_.items();
  while (result_.items.size() < selected.size()) {
    const auto& item = selected[result_.items.size()];
    auto value = limits.value_for_result(item.key, item.value, !op_->keys_only);
    if (!value) return true;
    result_.items.push_back(*std::move(value));
    step.spend(2 * work::of_visit);
    if (step.is_used_up()) break;
  }
  return result_.items.size() == selected.size();
}

/// Returns whether the count is complete.
bool range_operation_scan::add_count(const key_space& keys, scan_budget& budget, work_budget& step) {
  const auto range = op_->footprint().keys;
  if (!present_keys_) {
    result_.count = present_keys_ = count_in_steps(keys, range, seen_.present, count_, step);
    if (!present_keys_) return false;
    // A count at a revision may walk the keys of now and of then. Whether it does differs between nodes.
    if (!op_->at || !budget.spend_keys(*present_keys_)) return true;
  }
  result_.count = count_in_steps(keys, range, *op_->at, count_, step);
  if (result_.count > present_keys_) budget.spend_keys(*result_.count - *present_keys_);
  return result_.count.has_value();
}

std::optional<range_result> range_operation_scan::advance(const key_space& keys, transaction_limits& limits,
                                                          work_budget& step) {
  if (const auto& at = op_->at; at && (*at > seen_.newest || *at < seen_.oldest)) {
    limits.refuse(*at > seen_.newest ? outcome::revision_in_future : outcome::revision_compacted);
    return range_result{};
  }
  has_selected_ = has_selected_ || selection_.advance(keys, limits.budget(), step);
  if (!has_selected_) return std::nullopt;
  if (!limits.is_decided() && !add_items(limits, step)) return std::nullopt;
  if (limits.is_decided()) return range_result{};
  if (op_->count && !add_count(keys, limits.budget(), step)) return std::nullopt;
  result_.more = selection_.exceeds_limit();
  return std::move(result_);
}

} // namespace troupe::storage
