// The methods of KV that may write.

#include "net/etcd/methods.hpp"
#include "net/etcd/translation/operations.hpp"

namespace troupe::net::etcd {

namespace {

template <class Request, class Response>
void write_one(handler& h, const Request& asked) {
  transaction txn;
  txn.success.push_back(operation_of(asked));
  h.apply(std::move(txn), [&h](const command_result& applied) {
    Response response;
    // A put has no result for a caller who may not read the key, and needs none.
    if (!applied.results.empty()) fill(response, applied.results.front());
    h.respond(response, applied.revision);
  });
}

void run_txn(handler& h, const pb::TxnRequest& asked) {
  auto txn = transaction_of(asked, h.context().compacted_by_client, h.context().options.txn_operations_max);
  h.apply(std::move(txn), [&h, &asked](const command_result& applied) {
    if (applied.truncated) throw bad_request{errors::too_many_requests}; // it has only read
    pb::TxnResponse response;
    fill(response, asked, applied);
    h.respond(response, applied.revision);
  });
}

/// In etcd a watch may begin at the compacted revision, in troupe only after it. So one more is kept.
void compact_before(handler& h, std::int64_t revision) {
  const compact_history compaction{from_etcd(std::max<std::int64_t>(revision - 1, 1)), true};
  h.submit(h.request_of(h.write_of({{}, {}, compaction})), [&h, revision](answer_body& body) {
    // troupe also compacts by itself, and a client that comes after that has made no mistake.
    if (auto* late = std::get_if<command_result>(&body); late && late->code == outcome::revision_compacted)
      late->code = outcome::applied;
    const auto& applied = h.expect<command_result>(body);
    auto& compacted = h.context().compacted_by_client;
    if (revision <= compacted) throw bad_request{errors::compacted};
    compacted = revision;
    h.respond(pb::HeaderResponse{}, applied.revision);
  });
}

void compact(handler& h, const pb::CompactionRequest& asked) {
  h.ask<query_result>(revision_query(consistency::linearizable), [&h, &asked](const query_result& now) {
    if (asked.revision() > to_etcd(now.revision)) throw bad_request{errors::future_revision};
    compact_before(h, std::max<std::int64_t>(asked.revision(), 0));
  });
}

template <class Request, class Response>
method_row write_row(std::string_view path, std::string_view json_path) {
  return row<Request, Response, write_one<Request, Response>>(path, json_path);
}

} // namespace

std::vector<method_row> write_methods() {
  return {
      write_row<pb::PutRequest, pb::PutResponse>("/etcdserverpb.KV/Put", "kv/put"),
      write_row<pb::DeleteRangeRequest, pb::DeleteRangeResponse>("/etcdserverpb.KV/DeleteRange",
                                                                 "kv/deleterange"),
      row<pb::TxnRequest, pb::TxnResponse, run_txn>("/etcdserverpb.KV/Txn", "kv/txn"),
      row<pb::CompactionRequest, pb::HeaderResponse, compact>("/etcdserverpb.KV/Compact", "kv/compaction"),
  };
}

} // namespace troupe::net::etcd
