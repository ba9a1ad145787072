#include "net/etcd/translation/operations.hpp"

#include "formats/json/value_kind.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/txn_rules.hpp"

#include <algorithm>
#include <array>

namespace troupe::net::etcd {

namespace {

/// Of transactions within a transaction. protobuf prints no deeper response as JSON.
constexpr int nesting_max = 30;

int nesting_of(const pb::TxnRequest& txn) {
  int deepest = 0;
  for (const auto* branch : {&txn.success(), &txn.failure()})
    for (const auto& op : *branch)
      if (op.has_request_txn()) deepest = std::max(deepest, 1 + nesting_of(op.request_txn()));
  return deepest;
}

void require_key(const std::string& key) {
  if (key.empty()) throw bad_request{errors::empty_key};
}

/// A bound of 0 is none. No key has a revision below 2.
revision_filter filter_of(const pb::RangeRequest& asked) {
  const auto lower = [](std::int64_t bound) { return from_etcd(std::max<std::int64_t>(bound, 1)); };
  const auto upper = [&](std::int64_t bound) { return bound == 0 ? revision_t{UINT64_MAX} : lower(bound); };
  return {lower(asked.min_mod_revision()), upper(asked.max_mod_revision()),
          lower(asked.min_create_revision()), upper(asked.max_create_revision())};
}

key_end expiry_of(std::int64_t lease) {
  if (lease < 0) throw bad_request{errors::lease_not_found};
  return lease == 0 ? key_end{} : key_end::with(lease_of(lease));
}

/// Sets the operand. For a number that no key can have, another operator gives the same answers.
void compare_with(compare& c, std::int64_t number) {
  const bool is_revision =
      c.target == compare_target::mod_revision || c.target == compare_target::create_revision;
  if (number < 0) {
    const bool holds = c.op == compare_op::not_equal || c.op == compare_op::greater;
    c.op = holds ? compare_op::not_equal : compare_op::equal;
    c.number = UINT64_MAX;
  } else if (!is_revision || number == 0) {
    c.number = static_cast<std::uint64_t>(number);
  } else if (number > 1) {
    c.number = from_etcd(number).value;
  } else { // between an absent key and the first write
    c.number = c.op == compare_op::less ? 1 : c.op == compare_op::greater ? 0 : UINT64_MAX;
  }
}

compare compare_of(const pb::Compare& asked) {
  require_key(asked.key());
  if (!pb::Compare::CompareResult_IsValid(asked.result()) ||
      !pb::Compare::CompareTarget_IsValid(asked.target()))
    throw bad_request{{rpc_code::invalid_argument, "a comparison has an unknown result or target"}};
  // Both by the numbers in rpc.proto.
  constexpr std::array ops{compare_op::equal, compare_op::greater, compare_op::less, compare_op::not_equal};
  constexpr std::array targets{compare_target::version, compare_target::create_revision,
                               compare_target::mod_revision, compare_target::value, compare_target::lease};
  const auto target = static_cast<std::size_t>(asked.target());
  compare c{asked.key(), targets[target], ops[static_cast<std::size_t>(asked.result())], {}};
  if (!asked.range_end().empty()) c.end = end_of_range(asked.key(), asked.range_end());
  if (c.target == compare_target::value) {
    c.value = blob{asked.value()};
    c.must_exist = true; // in etcd even "not equal" fails for an absent key
  } else {
    const std::array<std::int64_t, targets.size()> operands{asked.version(), asked.create_revision(),
                                                            asked.mod_revision(), 0, asked.lease()};
    compare_with(c, operands[target]);
  }
  return c;
}

transaction translate(const pb::TxnRequest& asked, std::int64_t compacted, std::size_t operations_max);

operation translate(const pb::RequestOp& asked, std::int64_t compacted, std::size_t operations_max) {
  switch (asked.request_case()) {
  case pb::RequestOp::kRequestRange: {
    auto range = range_of(asked.request_range(), compacted);
    // A transaction may have many more gets than ranges.
    if (asked.request_range().range_end().empty() && !range.at) return get_operation{std::move(range.start)};
    return range;
  }
  case pb::RequestOp::kRequestPut: return operation_of(asked.request_put());
  case pb::RequestOp::kRequestDeleteRange: return operation_of(asked.request_delete_range());
  case pb::RequestOp::kRequestTxn: return translate(asked.request_txn(), compacted, operations_max);
  case pb::RequestOp::REQUEST_NOT_SET: break;
  }
  throw bad_request{errors::key_not_found};
}

transaction translate(const pb::TxnRequest& asked, std::int64_t compacted, std::size_t operations_max) {
  const auto longest =
      static_cast<std::size_t>(std::max({asked.compare_size(), asked.success_size(), asked.failure_size()}));
  if (longest > operations_max) throw bad_request{errors::too_many_operations};
  transaction txn;
  for (const auto& one : asked.compare())
    txn.compares.push_back(compare_of(one));
  for (const auto& one : asked.success())
    txn.success.push_back(translate(one, compacted, operations_max - longest));
  for (const auto& one : asked.failure())
    txn.failure.push_back(translate(one, compacted, operations_max - longest));
  return txn;
}

/// `revision` goes through revisions_of_results().
void fill_branch(pb::TxnResponse& to, const pb::TxnRequest& asked, bool succeeded,
                 const std::vector<operation_result>& results,
                 std::vector<revision_t>::const_iterator& revision) {
  to.set_succeeded(succeeded);
  auto result = results.begin();
  for (const auto& op : succeeded ? asked.success() : asked.failure()) {
    auto& response = *to.add_responses();
    const auto& from = *result++;
    const auto with_header = [after = to_etcd(*revision++)](auto* part) -> auto& {
      part->mutable_header()->set_revision(after);
      return *part;
    };
    if (op.has_request_range()) {
      fill(with_header(response.mutable_response_range()), op.request_range(), from);
    } else if (op.has_request_put()) {
      fill(with_header(response.mutable_response_put()), from);
    } else if (op.has_request_delete_range()) {
      fill(with_header(response.mutable_response_delete_range()), from);
    } else {
      const auto& nested = std::get<transaction_result>(from);
      response.mutable_response_txn()->mutable_header(); // etcd's is empty too
      fill_branch(*response.mutable_response_txn(), op.request_txn(), nested.succeeded, nested.results,
                  revision);
    }
  }
}

} // namespace

range_operation range_of(const pb::RangeRequest& asked, std::int64_t compacted) {
  require_key(asked.key());
  if (!pb::RangeRequest::SortOrder_IsValid(asked.sort_order()) ||
      !pb::RangeRequest::SortTarget_IsValid(asked.sort_target()))
    throw bad_request{errors::invalid_sort};
  constexpr std::array targets{sort_target::key, sort_target::version, sort_target::create_revision,
                               sort_target::mod_revision, sort_target::value};
  range_operation range{asked.key(), end_of_range(asked.key(), asked.range_end())};
  range.count = true;
  // Compact keeps one revision more than it is asked to. Asking for 0 has that one refused as well.
  if (asked.revision() > 0)
    range.at = asked.revision() < compacted ? revision_t{} : from_etcd(asked.revision());
  if (asked.count_only()) {
    range.limit = 0;
    return range;
  }
  if (asked.limit() > 0 && asked.limit() <= UINT32_MAX)
    range.limit = static_cast<std::uint32_t>(asked.limit());
  range.keys_only = asked.keys_only();
  range.reverse = asked.sort_order() == pb::RangeRequest::DESCEND;
  range.sort = targets[static_cast<std::size_t>(asked.sort_target())];
  range.filter = filter_of(asked);
  return range;
}

put_operation put_of(const std::string& key, std::string_view value, std::int64_t lease) {
  // etcd's clients know of no vectors, so they cannot have meant to drop one.
  return {.key = key,
          .value = blob{value},
          .type = media_type_of_value(value),
          .end = expiry_of(lease),
          .keep_vector = true};
}

operation operation_of(const pb::PutRequest& asked) {
  require_key(asked.key());
  if (asked.ignore_value() && !asked.value().empty()) throw bad_request{errors::value_provided};
  if (asked.ignore_lease() && asked.lease() != 0) throw bad_request{errors::lease_provided};
  auto put = put_of(asked.key(), asked.value(), asked.lease());
  if (asked.ignore_lease()) put.end = key_end::kept();
  if (asked.ignore_value()) return touch_operation{std::move(put.key), put.end, asked.prev_kv(), true};
  put.previous = asked.prev_kv();
  put.must_exist = asked.ignore_lease();
  return put;
}

operation operation_of(const pb::DeleteRangeRequest& asked) {
  require_key(asked.key());
  if (asked.range_end().empty()) return delete_operation{asked.key(), asked.prev_kv()};
  return delete_range_operation{asked.key(), end_of_range(asked.key(), asked.range_end()), asked.prev_kv()};
}

transaction transaction_of(const pb::TxnRequest& asked, std::int64_t compacted, std::size_t operations_max) {
  auto txn = translate(asked, compacted, operations_max);
  if (nesting_of(asked) > nesting_max)
    throw bad_request{
        {rpc_code::invalid_argument, "transactions may be nested " + std::to_string(nesting_max) + " deep"}};
  if (writes_key_twice(asked)) throw bad_request{errors::duplicate_key};
  // This also makes it a rich one, which is refused rather than applied without its results.
  txn.keep_order = true;
  return txn;
}

compare created_at(const std::string& key, std::int64_t revision) {
  compare c{key, compare_target::create_revision, compare_op::equal, {}};
  compare_with(c, revision);
  return c;
}

void fill(pb::RangeResponse& to, const pb::RangeRequest& asked, const operation_result& from) {
  if (const auto* range = std::get_if<range_result>(&from)) {
    for (const auto& item : range->items)
      fill(*to.add_kvs(), item);
    to.set_more(range->more && !asked.count_only());
    to.set_count(static_cast<std::int64_t>(range->count.value_or(0)));
  } else if (const auto& found = std::get<get_result>(from).found) {
    to.set_count(1);
    if (!asked.count_only() && filter_of(asked).accepts(found->create_revision, found->mod_revision))
      fill(*to.add_kvs(), *found, !asked.keys_only());
  }
}

void fill(pb::PutResponse& to, const operation_result& from) {
  const auto* put = std::get_if<put_result>(&from);
  const auto* touch = std::get_if<touch_result>(&from);
  if (put && put->previous) fill(*to.mutable_prev_kv(), *put->previous);
  if (touch && touch->previous) fill(*to.mutable_prev_kv(), *touch->previous);
}

void fill(pb::DeleteRangeResponse& to, const operation_result& from) {
  const auto add = [&](const auto& result) {
    to.set_deleted(static_cast<std::int64_t>(result.deleted));
    for (const auto& previous : result.values())
      fill(*to.add_prev_kvs(), previous);
  };
  if (const auto* one = std::get_if<delete_result>(&from))
    add(*one);
  else
    add(std::get<delete_range_result>(from));
}

void fill(pb::TxnResponse& to, const pb::TxnRequest& asked, const command_result& from) {
  const auto revisions = revisions_of_results(from);
  auto revision = revisions.begin();
  fill_branch(to, asked, from.succeeded, from.results, revision);
}

} // namespace troupe::net::etcd
