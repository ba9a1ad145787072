#include "tests/long/nemesis/caf_transactions.hpp"

#include "command/query.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace troupe::nemesis {

namespace {

using checkers::cell;
using checkers::operation_kind;

std::vector<operation> gets_of(const std::vector<cell>& cells) {
  std::vector<operation> gets;
  gets.reserve(cells.size());
  for (const auto& c : cells)
    gets.emplace_back(get_operation{c.key});
  return gets;
}

/// The innermost compare holds only because it sees the state before the outermost transaction.
transaction nested_of(const checkers::operation& op) {
  const auto gets = gets_of(op.reads);
  const transaction innermost{{compare_of(op.expected.at(0))}, {write_of(op.writes.at(1))}, {}};
  const transaction inner{{compare_of(op.expected.at(1))}, {write_of(op.writes.at(0)), innermost}, gets};
  return {{compare_of(op.expected.at(0))}, {inner}, gets};
}

transaction range_of(const checkers::operation& op) {
  range_operation range{op.word, prefix_end(op.word)};
  if (op.shape.limit != 0) range.limit = op.shape.limit;
  range.keys_only = op.shape.keys_only;
  range.reverse = op.shape.reverse;
  transaction t;
  for (const auto& c : op.writes)
    t.success.push_back(write_of(c));
  t.success.emplace_back(range);
  return t;
}

/// With `expected`, the document must still have the mod revision op.revision.
transaction patch_of(const checkers::operation& op) {
  transaction t{{}, {merge_patch_operation{op.key, blob(op.word)}}, {}};
  if (!op.expected.empty())
    t.compares.push_back({op.key, compare_target::mod_revision, compare_op::equal, {}, op.revision});
  return t;
}

cell read_of(const key_value& item) {
  return {.key = item.key, .value = std::string(item.value.view()), .revision = item.mod_revision.value};
}

cell read_of(const std::string& key, const std::optional<key_value>& found) {
  return found ? read_of(*found) : cell{.key = key};
}

/// Follows nested transactions to the innermost branch that ran.
const std::vector<operation_result>& innermost_results(const command_result& answer, bool& succeeded) {
  const auto* results = &answer.results;
  succeeded = answer.succeeded;
  while (!results->empty() && std::holds_alternative<transaction_result>(results->back())) {
    const auto& nested = std::get<transaction_result>(results->back());
    succeeded = succeeded && nested.succeeded;
    results = &nested.results;
  }
  return *results;
}

bool take_gets(checkers::operation& op, const std::vector<operation_result>& results) {
  if (op.kind == operation_kind::nested && (op.matched || results.empty())) {
    op.reads.clear();
    return true;
  }
  if (results.size() != op.reads.size()) return false;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const auto* got = std::get_if<get_result>(&results[i]);
    if (!got) return false;
    op.reads[i] = read_of(op.reads[i].key, got->found);
  }
  return true;
}

void take_previous(checkers::operation& op, std::span<const key_value> previous) {
  for (const auto& item : previous)
    op.reads.push_back(read_of(item));
  for (const auto& c : op.writes)
    if (std::ranges::find(previous, c.key, &key_value::key) == previous.end())
      op.reads.push_back({.key = c.key});
}

void take_items(checkers::operation& op, const range_result& range) {
  op.shape.more = range.more;
  for (const auto& item : range.items) {
    auto& read = op.reads.emplace_back(read_of(item));
    read.anything = op.shape.keys_only && item.value.empty();
  }
}

bool take_result(checkers::operation& op, const operation_result& last) {
  if (const auto* put = std::get_if<put_result>(&last)) {
    op.reads = {read_of(op.writes.at(0).key, put->previous)};
  } else if (const auto* gone = std::get_if<delete_result>(&last)) {
    op.matched = gone->deleted;
    op.reads = {read_of(op.writes.at(0).key, gone->previous)};
  } else if (const auto* cleared = std::get_if<delete_range_result>(&last)) {
    op.matched = cleared->deleted != 0;
    take_previous(op, cleared->previous);
  } else if (const auto* range = std::get_if<range_result>(&last)) {
    take_items(op, *range);
  } else {
    return false;
  }
  return true;
}

} // namespace

compare compare_of(const cell& expected) {
  compare condition{.key = expected.key, .value = {}};
  if (expected.value && !expected.anything) {
    condition.target = compare_target::value;
    condition.value = blob(*expected.value);
  } else {
    condition.number = expected.anything ? 1 : 0;
  }
  return condition;
}

operation write_of(const cell& written) {
  if (!written.value) return delete_operation{written.key};
  return put_operation{written.key, blob(*written.value), media_type::text};
}

transaction transaction_of(const checkers::operation& op) {
  switch (op.kind) {
  case operation_kind::exchange: {
    auto put = std::get<put_operation>(write_of(op.writes.at(0)));
    put.previous = true;
    return {{}, {put}, {}};
  }
  case operation_kind::take: return {{}, {delete_operation{op.writes.at(0).key, true}}, {}};
  case operation_kind::take_range:
    return {{}, {delete_range_operation{op.word, prefix_end(op.word), true}}, {}};
  case operation_kind::range: return range_of(op);
  case operation_kind::nested: return nested_of(op);
  case operation_kind::patch: return patch_of(op);
  default: return {{compare_of(op.expected.at(0))}, gets_of(op.reads), gets_of(op.reads)};
  }
}

bool take_results(checkers::operation& op, const command_result& answer) {
  op.outcome = checkers::outcome_kind::ok;
  op.revision = answer.revision.value;
  const auto& results = innermost_results(answer, op.matched);
  if (op.kind == operation_kind::patch) return results.size() == (op.matched ? 1U : 0U);
  if (op.kind == operation_kind::nested || op.kind == operation_kind::read_txn) return take_gets(op, results);
  return !results.empty() && take_result(op, results.back());
}

} // namespace troupe::nemesis
