#include "storage/state/operations/operations.hpp"

#include <compare>

namespace troupe::storage {

namespace {

bool satisfies(std::strong_ordering order, compare_op op) {
  switch (op) {
  case compare_op::equal: return order == 0;
  case compare_op::not_equal: return order != 0;
  case compare_op::less: return order < 0;
  case compare_op::greater: return order > 0;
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
  case compare_target::value: break;
  }
  return 0;
}

} // namespace

bool holds(const key_space& keys, const compare& c) {
  const auto* v = keys.find_committed(c.key);
  if (c.target != compare_target::value) return satisfies(number_of(v, c.target) <=> c.number, c.op);
  if (!v) return c.op == compare_op::not_equal;
  return satisfies(v->value.view() <=> c.value.view(), c.op);
}

} // namespace troupe::storage
