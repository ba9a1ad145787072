#include "tests/checkers/range_reads.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::checkers {

namespace {

bool comes_before(const range_shape& shape, std::string_view a, std::string_view b) {
  return shape.reverse ? b < a : a < b;
}

const cell* cell_with_key(const std::vector<cell>& cells, const std::string& key) {
  const auto found = std::ranges::find(cells, key, &cell::key);
  return found == cells.end() ? nullptr : &*found;
}

/// Whether the range got as far as this key.
bool reaches(const operation& op, std::string_view key) {
  return !op.shape.more || !comes_before(op.shape, op.reads.back().key, key);
}

/// Empty if nothing is wrong.
std::string_view fault_of_items(const operation& op) {
  const auto& shape = op.shape;
  if (shape.limit != 0 && op.reads.size() > shape.limit) return "more items than the limit";
  if (shape.more && (shape.limit == 0 || op.reads.size() < shape.limit)) return "cut before the limit";
  const cell* last = nullptr;
  for (const auto& item : op.reads) {
    if (!item.key.starts_with(op.word)) return "a key outside of the range";
    if (last && !comes_before(shape, last->key, item.key)) return "keys out of order";
    if (shape.keys_only ? !item.anything : !item.value) return "values are not shown as asked";
    last = &item;
  }
  for (const auto& own : op.writes) {
    if (!own.key.starts_with(op.word) || !reaches(op, own.key)) continue;
    const auto* item = cell_with_key(op.reads, own.key);
    const bool seen = own.value ? item && (item->anything || item->value == own.value) : !item;
    if (!seen) return "missed a write of its own transaction";
  }
  return {};
}

void imply_reads(operation& op, const std::set<std::string>& keys) {
  std::vector<cell> reads;
  for (const auto& item : op.reads)
    if (!cell_with_key(op.writes, item.key)) reads.push_back(item);
  std::vector<cell> later;
  for (auto key = keys.lower_bound(op.word); key != keys.end() && key->starts_with(op.word); ++key)
    if (!cell_with_key(op.reads, *key) && !cell_with_key(op.writes, *key))
      (reaches(op, *key) ? reads : later).push_back({.key = *key});
  op.reads = std::move(reads);
  // A step whose comparison fails writes nothing, so only a range without writes can say this.
  if (op.shape.more && op.writes.empty()) {
    op.expected = std::move(later);
    op.matched = false;
  }
}

} // namespace

history with_range_reads(history h, report& r) {
  std::set<std::string> keys;
  for (const auto& op : h.operations)
    for (const auto& c : op.writes)
      keys.insert(c.key);
  for (std::size_t i = 0; i < h.operations.size(); ++i) {
    auto& op = h.operations[i];
    if (op.kind != operation_kind::range || op.outcome != outcome_kind::ok) continue;
    if (const auto fault = fault_of_items(op); fault.empty()) {
      imply_reads(op, keys);
    } else {
      r.add({"range", std::string(fault), {i}});
      op.reads.clear();
    }
  }
  return h;
}

} // namespace troupe::checkers
