// The operations that use what feature level 10 adds to transactions. They are translated like those of the
// nemesis clients, and judged by the checkers.

#include "tests/long/nemesis/caf_transactions.hpp"
#include "tests/sim/workload.hpp"

#include <algorithm>
#include <map>

namespace troupe::simulation {

namespace {

using checkers::operation_kind;

constexpr std::size_t exchanged_keys = 4;
constexpr std::size_t documents = 2;
constexpr std::string_view document_prefix = "d/";
constexpr std::string_view member_names = "abc";

std::string exchanged_key(std::size_t n) {
  return "x/" + std::to_string(n);
}

/// Two different numbers below `limit`.
std::pair<std::size_t, std::size_t> two_below(dice& random, std::size_t limit) {
  const auto first = random.below(limit);
  return {first, (first + 1 + random.below(limit - 1)) % limit};
}

checkers::operation as_kind(operation_kind kind, checkers::operation op) {
  op.kind = kind;
  return op;
}

/// A cell KEY/MEMBER with the bytes of each member, absent ones too. Values are numbers. Whatever else a
/// document contains becomes a cell that nobody has written.
std::vector<checkers::cell> member_cells(const std::string& key, std::string_view document) {
  std::map<std::string, std::optional<std::string>> members;
  for (const char name : member_names)
    members.try_emplace(std::string(1, name));
  for (std::size_t at = 1; at < document.size();) {
    const auto end = std::min(document.find(',', at), document.size() - 1);
    const auto part = document.substr(at, end - at);
    const bool named = part.size() > 4 && part[0] == '"' && part.substr(2, 2) == "\":";
    if (named && !members[std::string(1, part[1])])
      members[std::string(1, part[1])] = part.substr(4);
    else
      members["malformed"] = document;
    at = end + 1;
  }
  if (!document.empty() && (document.front() != '{' || document.back() != '}'))
    members["malformed"] = document;
  std::vector<checkers::cell> cells;
  cells.reserve(members.size());
  for (const auto& [name, value] : members)
    cells.push_back({.key = std::string(key).append("/").append(name), .value = value});
  return cells;
}

} // namespace

std::vector<checkers::cell> workload::cells_of(const key_value& kv) {
  if (kv.key.starts_with(document_prefix)) return member_cells(kv.key, kv.value.view());
  return {{.key = kv.key, .value = std::string(kv.value.view()), .revision = kv.mod_revision.value}};
}

task workload::rich() {
  switch (random_.below(4)) {
  case 0: return exchange();
  case 1: return range_read();
  case 2: return read_then_nested();
  default: return read_then_patch();
  }
}

/// `op.reads` names the keys to get. They enter the history only with an answer.
task workload::translated(checkers::operation op) {
  task t{op, nemesis::transaction_of(op)};
  t.op.reads.clear();
  t.op.revision = 0;
  t.wrote = [this, gets = std::move(op.reads)](checkers::operation& answered, const command_result& r) {
    answered.reads = gets;
    if (!nemesis::take_results(answered, r))
      violated_("results that do not fit their transaction: " + checkers::describe(answered));
  };
  return t;
}

/// A put or a delete, with the previous value.
task workload::exchange() {
  const auto key = exchanged_key(random_.below(exchanged_keys));
  if (random_.one_in(3)) return translated(as_kind(operation_kind::take, checkers::make_erase(key)));
  return translated(as_kind(operation_kind::exchange, checkers::make_put(key, fresh())));
}

/// Without a write of its own it passes through the log only for clients with a session or idempotency keys.
task workload::range_read() {
  auto op = as_kind(operation_kind::range, {});
  op.word = "x/";
  op.shape.limit = static_cast<std::uint32_t>(random_.below(exchanged_keys));
  op.shape.reverse = random_.one_in(2);
  op.shape.keys_only = random_.one_in(3);
  if (random_.one_in(3))
    op.writes = {{.key = exchanged_key(random_.below(exchanged_keys)), .value = fresh()}};
  auto t = translated(std::move(op));
  std::get<range_operation>(std::get<transaction>(t.what).success.back()).count = true;
  t.wrote = [this, take = t.wrote](checkers::operation& answered, const command_result& r) {
    take(answered, r);
    const auto* range = r.results.empty() ? nullptr : std::get_if<range_result>(&r.results.back());
    if (!range || !range->count) return violated_("a range is answered without its count");
    const auto count = *range->count;
    const auto shown = range->items.size();
    if (count < shown || count > exchanged_keys || range->more != (count > shown))
      violated_("a range counts " + std::to_string(count) + " keys: " + checkers::describe(answered));
  };
  return t;
}

/// Reads two keys in a transaction, and replaces both in nested ones unless one has changed.
task workload::read_then_nested() {
  const auto [first, second] = two_below(random_, exchanged_keys);
  auto read = as_kind(operation_kind::read_txn, {});
  read.reads = {{.key = exchanged_key(first)}, {.key = exchanged_key(second)}};
  read.expected = {{.key = exchanged_key(first), .anything = true}};
  auto t = translated(std::move(read));
  t.wrote = [this, take = t.wrote](checkers::operation& answered, const command_result& r) {
    take(answered, r);
    auto replace = as_kind(operation_kind::nested, {});
    for (const auto& c : answered.reads) {
      replace.expected.push_back({.key = c.key, .value = c.value});
      replace.writes.push_back({.key = c.key, .value = fresh()});
      replace.reads.push_back({.key = c.key});
    }
    follow_ups_.push_back(translated(std::move(replace)));
  };
  return t;
}

/// The read shows whether earlier patches left the other members alone. No two states of a document are
/// equal, so its members stand for its revision in the condition.
task workload::read_then_patch() {
  const auto key = std::string(document_prefix) + std::to_string(random_.below(documents));
  task t{checkers::make_snapshot({}), read_request{get_query{key, {}}, consistency::linearizable}};
  t.read = [this, key](checkers::operation& op, const query_result& r) {
    op.revision = r.revision.value;
    op.reads = member_cells(key, r.items.empty() ? std::string_view{} : r.items[0].value.view());
    auto change = patch_of(key);
    if (random_.one_in(2)) {
      change.expected = op.reads;
      change.revision = r.items.empty() ? 0 : r.items[0].mod_revision.value;
    }
    follow_ups_.push_back(translated(std::move(change)));
  };
  return t;
}

/// Sets one member and may remove another. A number would lose its last zero if it were printed anew.
checkers::operation workload::patch_of(const std::string& key) {
  const auto [set, removed] = two_below(random_, member_names.size());
  const auto number = std::to_string(client_) + "." + std::to_string(++made_) + "0";
  auto op = as_kind(operation_kind::patch, checkers::make_put(key + "/" + member_names[set], number));
  op.key = key;
  op.word = std::string("{\"") + member_names[set] + "\":" + number;
  if (random_.one_in(3)) {
    op.writes.push_back({.key = key + "/" + member_names[removed]});
    op.word += std::string(",\"") + member_names[removed] + "\":null";
  }
  op.word += '}';
  return op;
}

} // namespace troupe::simulation
