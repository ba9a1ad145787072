#include "net/etcd/translation/txn_rules.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace troupe::net::etcd {

namespace {

/// What some operations may write.
struct write_set {
  std::set<std::string_view> puts;
  std::vector<const pb::DeleteRangeRequest*> deletes;
  bool conflict = false;

  /// As in etcd, a range without an upper bound conflicts with nothing.
  bool deletes_key(std::string_view key) const {
    return std::ranges::any_of(deletes, [key](const auto* one) {
      return one->range_end().empty() ? key == one->key() : key >= one->key() && key < one->range_end();
    });
  }
  void add_put(std::string_view key) { conflict = conflict || !puts.insert(key).second || deletes_key(key); }
};

write_set writes_of(const pb::TxnRequest& txn);

write_set writes_of(const google::protobuf::RepeatedPtrField<pb::RequestOp>& branch) {
  write_set all;
  for (const auto& op : branch)
    if (op.has_request_delete_range()) all.deletes.push_back(&op.request_delete_range());
  for (const auto& op : branch) {
    if (!op.has_request_txn()) continue;
    const auto nested = writes_of(op.request_txn());
    all.conflict = all.conflict || nested.conflict;
    for (const auto key : nested.puts)
      all.add_put(key);
    all.deletes.insert(all.deletes.end(), nested.deletes.begin(), nested.deletes.end());
  }
  for (const auto& op : branch)
    if (op.has_request_put()) all.add_put(op.request_put().key());
  return all;
}

/// Only one of the branches runs, so they do not conflict with each other.
write_set writes_of(const pb::TxnRequest& txn) {
  auto both = writes_of(txn.success());
  auto failure = writes_of(txn.failure());
  both.puts.merge(failure.puts);
  both.deletes.insert(both.deletes.end(), failure.deletes.begin(), failure.deletes.end());
  both.conflict = both.conflict || failure.conflict;
  return both;
}

} // namespace

bool writes_key_twice(const pb::TxnRequest& txn) {
  return writes_of(txn).conflict;
}

} // namespace troupe::net::etcd
