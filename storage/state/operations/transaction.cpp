#include "storage/state/operations/operations.hpp"
#include "storage/state/permissions.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// The put of the most frequent branch, which is never refused; null for other branches.
put_operation* plain_put_of(const state_parts& state, std::vector<operation>& branch) {
  auto* put = branch.size() == 1 ? std::get_if<put_operation>(&branch.front()) : nullptr;
  if (!put || put->previous || put->must_exist || write_transaction::may_lose_vector(state, *put))
    return nullptr;
  return put->end.when != key_end::kind::lease && put->end != key_end::kept() ? put : nullptr;
}

template <class Op>
operation_result run_operation(write_transaction& txn, Op& op) {
  auto r = apply_operation(txn, op);
  if constexpr (key_operation<Op>)
    if (txn.hides(op.footprint())) return hidden_result{r.wrote()};
  return r;
}

bool all_hold(const key_space& keys, const transaction& t, scan_budget& budget) {
  return std::ranges::all_of(t.compares, [&](const compare& c) { return holds(keys, c, budget); });
}

std::vector<operation_result> run_branch(write_transaction& txn, std::vector<operation>& branch) {
  std::vector<operation_result> results;
  results.reserve(branch.size());
  for (auto& any : branch) {
    if (txn.is_decided()) break;
    std::visit([&](auto& op) { results.push_back(run_operation(txn, op)); }, any);
  }
  return results;
}

} // namespace

transaction_result apply_operation(write_transaction& txn, transaction& nested) {
  const bool succeeded = all_hold(txn.keys(), nested, txn.budget());
  return {succeeded, run_branch(txn, succeeded ? nested.success : nested.failure)};
}

command_result run_transaction(state_parts& state, transaction& t, const access_rights& rights) {
  scan_budget budget;
  command_result r; // Every path returns this object, so it is never moved.
  r.succeeded = all_hold(*state.keys, t, budget);
  if (budget.exceeded()) {
    r = state.answer(outcome::scan_too_large);
    return r;
  }
  const bool hides = rights.user && hides_results(rights, t);
  r.truncated = hides && !t.is_rich();
  auto& branch = r.succeeded ? t.success : t.failure;
  if (auto* put = hides ? nullptr : plain_put_of(state, branch)) {
    r.results.reserve(1);
    r.results.emplace_back(put_result{write_transaction::put_alone(state, *put)});
  } else {
    write_transaction txn{state, t, rights, budget};
    r.results = run_branch(txn, branch);
    if (const auto code = txn.finish(); code != outcome::applied) {
      r = state.answer(code);
      r.foreign_lease = code == outcome::lease_unknown && txn.foreign_lease();
      r.cause = txn.cause();
      return r;
    }
    r.truncated = r.truncated || txn.results_too_large();
    if (auto erased = txn.describe_erased_ranges(); !erased.empty()) state.audit = std::move(erased);
  }
  if (r.truncated) r.results = std::vector<operation_result>{};
  r.revision = state.keys->revision();
  return r;
}

} // namespace troupe::storage
