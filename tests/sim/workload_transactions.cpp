// The operations that use what feature level 10 adds to transactions.

#include "tests/sim/workload.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

constexpr std::size_t exchanged_keys = 3;

std::string exchanged_key(std::size_t n) {
  return "x/" + std::to_string(n);
}

/// Values of these keys have one form, so that a patch of "v" determines the whole result.
std::string document_with(const std::string& value) {
  return R"({"v":")" + value + R"("})";
}

/// Null unless the transaction has exactly one result, of this type.
template <class Result>
const Result* only_result(const std::vector<operation_result>& results) {
  return results.size() == 1 ? std::get_if<Result>(&results.front()) : nullptr;
}

} // namespace

task workload::rich() {
  if (random_.one_in(3)) return range_read();
  return random_.one_in(3) ? patch() : swap();
}

/// With its previous value a put is a compare-and-set that has held.
task workload::swap() {
  const auto key = exchanged_key(random_.below(exchanged_keys));
  const auto value = document_with(fresh());
  const put_operation put{key, blob{value}, media_type::json, {}, true};
  task t{checkers::make_put(key, value), transaction{{}, {put}, {}}};
  t.wrote = [this, key, value](checkers::operation& op, const command_result& r) {
    const auto* done = only_result<put_result>(r.results);
    if (!done) return violated_("a put is answered without its previous value");
    op.kind = checkers::operation_kind::cas;
    op.expected = {{key}};
    if (done->previous) op.expected[0].value = done->previous->value.view();
    op.revision = r.revision.value;
    if (random_.one_in(2)) follow_ups_.push_back(nested_swap(key, value));
  };
  return t;
}

/// A compare-and-set inside another transaction.
task workload::nested_swap(const std::string& key, const std::string& expected) {
  const auto value = document_with(fresh());
  const transaction inner{{{key, compare_target::value, compare_op::equal, blob{expected}}},
                          {put_operation{key, blob{value}, media_type::json}},
                          {}};
  task t{checkers::make_cas(key, expected, value), transaction{{}, {inner}, {}}};
  t.wrote = [this](checkers::operation& op, const command_result& r) {
    const auto* nested = only_result<transaction_result>(r.results);
    if (!nested) return violated_("a nested transaction is answered without its result");
    op.matched = nested->succeeded;
    op.revision = op.matched ? r.revision.value : 0;
  };
  return t;
}

/// It passes through the log only for the clients that have a session or idempotency keys.
task workload::range_read() {
  range_operation all{"x/", prefix_end("x/")};
  all.reverse = random_.one_in(2);
  all.count = true;
  task t{checkers::make_snapshot({}), transaction{{}, {all}, {}}};
  t.wrote = [this](checkers::operation& op, const command_result& r) {
    const auto* range = only_result<range_result>(r.results);
    if (!range || range->count != range->items.size())
      return violated_("a range is answered without its keys");
    op.revision = r.revision.value;
    for (std::size_t n = 0; n < exchanged_keys; ++n) {
      auto& cell = op.reads.emplace_back(checkers::cell{exchanged_key(n)});
      const auto found = std::ranges::find(range->items, cell.key, &key_value::key);
      if (found == range->items.end()) continue;
      cell.value = found->value.view();
      cell.revision = found->mod_revision.value;
    }
  };
  return t;
}

task workload::patch() {
  const auto key = exchanged_key(random_.below(exchanged_keys));
  const auto value = fresh();
  const merge_patch_operation change{key, blob{R"({"absent":null,"v":")" + value + R"("})"}, 1'000};
  task t{checkers::make_put(key, document_with(value)), transaction{{}, {change}, {}}};
  t.wrote = [](checkers::operation& op, const command_result& r) { op.revision = r.revision.value; };
  return t;
}

} // namespace troupe::simulation
