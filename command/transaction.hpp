#pragma once

// The transaction, the only command that writes keys: compares, operations for success and operations for
// failure. Put, delete, bulk write and compare-and-set are transactions.

#include "base/compiled_variant.hpp"
#include "command/counter.hpp"
#include "command/delete_range.hpp"
#include "command/embedding.hpp"
#include "command/operations/compare.hpp"
#include "command/operations/delete.hpp"
#include "command/operations/delete_range.hpp"
#include "command/operations/get.hpp"
#include "command/operations/increment.hpp"
#include "command/operations/json_patch.hpp"
#include "command/operations/merge_patch.hpp"
#include "command/operations/put.hpp"
#include "command/operations/put_embedding.hpp"
#include "command/operations/range.hpp"
#include "command/operations/touch.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <variant>
#include <vector>

namespace troupe {

struct transaction;
struct transaction_result;

/// In a rich transaction: in place of a result that would tell of a key which the caller may only write.
struct hidden_result {
  bool written = false; ///< the operation gave the transaction a revision
  friend bool operator==(const hidden_result&, const hidden_result&) = default;
};

/// The place of an alternative is part of the encoding, so a new one comes last.
using operation = compiled_variant<put_operation, delete_operation, get_operation, put_embedding_operation,
                                   increment_operation, delete_range_operation, touch_operation,
                                   range_operation, transaction, merge_patch_operation, json_patch_operation>;

/// Answers the operation at the same place of the branch that ran.
using operation_result =
    compiled_variant<put_result, delete_result, get_result, put_embedding_result, increment_result,
                     delete_range_result, touch_result, lease_result, range_result, transaction_result,
                     hidden_result, merge_patch_result, json_patch_result>;

/// Runs the operations of `success` in order if all compares hold, else those of `failure`. Applied
/// atomically, at one revision. If it writes a key several times, the last write stays and the version of the
/// key grows by one. The compares of a nested transaction, too, see the state before the outermost one.
struct transaction {
  std::vector<compare> compares;
  std::vector<operation> success;
  std::vector<operation> failure;
  /// Watchers can tell the order of its writes (key_event::position). Only that of the outermost counts.
  bool keep_order = false;

  /// As the traits of an operation, for both branches.
  format_version format() const;
  bool may_grow() const;
  bool only_reads() const;
  bool is_rich() const { return format() >= command_format_version_rich; }
  /// Returns the put that is all of this transaction, or null. Most commands are one, and take shortcuts.
  const put_operation* single_put() const;

  friend bool operator==(const transaction&, const transaction&) = default;
};

inline const put_operation* transaction::single_put() const {
  return success.size() == 1 && failure.empty() && compares.empty()
             ? std::get_if<put_operation>(&success.front())
             : nullptr;
}

/// Answers a nested transaction.
struct transaction_result {
  bool succeeded = false; ///< all its compares held
  std::vector<operation_result> results;

  friend bool operator==(const transaction_result&, const transaction_result&) = default;
};

/// Calls `test` with each compare and operation of both branches and of nested transactions, as its own type,
/// until it returns true.
template <class Test>
bool any_part(const transaction& t, const Test& test) {
  for (const auto& c : t.compares)
    if (test(c)) return true;
  const auto one = [&]<class Op>(const Op& op) -> bool {
    if constexpr (std::same_as<Op, transaction>) {
      return any_part(op, test);
    } else {
      static_assert(key_operation<Op>);
      return test(op);
    }
  };
  for (const auto* branch : {&t.success, &t.failure})
    for (const auto& op : *branch)
      if (std::visit(one, op)) return true;
  return false;
}

/// As any_part(), without the compares.
template <class Test>
bool any_operation(const transaction& t, const Test& test) {
  return any_part(t, [&]<class Part>(const Part& part) -> bool {
    if constexpr (std::same_as<Part, compare>)
      return false;
    else
      return test(part);
  });
}

template <class Visit>
void for_each_operation(const transaction& t, Visit visit) {
  any_operation(t, [&](const auto& op) {
    visit(op);
    return false;
  });
}

/// Whether `test` holds for a key that a result shows, or one nested in it.
bool shows_value(const operation_result& result, const std::function<bool(const key_value&)>& test);

} // namespace troupe
