#include "storage/state/operations/operations.hpp"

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
  if (!v) return 0;
  switch (target) {
  case compare_target::mod_revision: return v->mod_revision.value;
  case compare_target::create_revision: return v->create_revision.value;
  case compare_target::version: return v->number();
  case compare_target::exists: return 1;
  case compare_target::lease: return v->end().lease().value;
  case compare_target::value: break;
  }
  return 0;
}

/// `v` is null for an absent key.
bool holds_for(const version* v, const compare& c) {
  if (!v && c.must_exist) return false;
  if (c.target != compare_target::value) return satisfies(number_of(v, c.target) <=> c.number, c.op);
  if (!v) return c.op == compare_op::not_equal;
  return satisfies(v->value.loaded().view() <=> c.value.view(), c.op);
}

} // namespace

bool holds(const key_space& keys, const compare& c, scan_budget& budget) {
  if (!c.end) return holds_for(keys.find_committed(c.key), c);
  std::optional<bool> all;
  scan_range(keys, c.footprint().keys, keys.revision(), false, budget,
             [&](std::string_view, const version& v) {
               all = holds_for(&v, c);
               return *all && budget.spend_bytes(std::min(c.value.size(), v.value.size()));
             });
  return all ? *all : holds_for(nullptr, c);
}

} // namespace troupe::storage
