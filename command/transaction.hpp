#pragma once

// The transaction, the only command that writes keys: compares, operations for success and operations for
// failure. Put, delete, bulk write and compare-and-set are transactions.

#include "command/counter.hpp"
#include "command/delete_range.hpp"
#include "command/embedding.hpp"
#include "command/operations/compare.hpp"
#include "command/operations/delete.hpp"
#include "command/operations/delete_range.hpp"
#include "command/operations/get.hpp"
#include "command/operations/increment.hpp"
#include "command/operations/put.hpp"
#include "command/operations/put_embedding.hpp"
#include "command/operations/touch.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace troupe {

/// The place of an alternative is part of the encoding, so a new one comes last.
using operation = std::variant<put_operation, delete_operation, get_operation, put_embedding_operation,
                               increment_operation, delete_range_operation, touch_operation>;

/// Answers the operation at the same place of the branch that ran.
using operation_result = std::variant<put_result, delete_result, get_result, put_embedding_result,
                                      increment_result, delete_range_result, touch_result, lease_result>;

/// Runs the operations of `success` in order if all compares hold, else those of `failure`. Applied
/// atomically, at one revision. If it writes a key several times, the last write stays and the version of the
/// key grows by one.
struct transaction {
  std::vector<compare> compares;
  std::vector<operation> success;
  std::vector<operation> failure;

  /// As the traits of an operation, for both branches.
  format_version format() const;
  bool may_grow() const;

  friend bool operator==(const transaction&, const transaction&) = default;
};

/// Calls `test` with each operation of both branches, as its own type, until it returns true.
template <class Test>
bool any_operation(const transaction& t, Test test) {
  const auto one = [&](const key_operation auto& op) -> bool { return test(op); };
  for (const auto* branch : {&t.success, &t.failure})
    for (const auto& op : *branch)
      if (std::visit(one, op)) return true;
  return false;
}

/// Calls `visit` with each operation of both branches, as its own type.
template <class Visit>
void for_each_operation(const transaction& t, Visit visit) {
  any_operation(t, [&](const auto& op) {
    visit(op);
    return false;
  });
}

} // namespace troupe
