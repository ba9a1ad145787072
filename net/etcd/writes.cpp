// The methods of KV that may write.

#include "net/etcd/methods.hpp"
#include "net/etcd/translation/operations.hpp"

namespace troupe::net::etcd {

namespace {

/// A write that may return more keys takes one of etcd_context::wide_writes.
constexpr std::uint64_t narrow_keys_max = 128;
/// Between two looks at the memory while it is full.
constexpr std::chrono::milliseconds memory_poll{50};

/// At most how many keys the results of both branches have.
std::uint64_t keys_returned(const transaction& txn) {
  std::uint64_t keys = 0;
  for_each_operation(txn, [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, range_operation>)
      keys += op.limit.value_or(UINT32_MAX);
    else if constexpr (std::same_as<Op, delete_range_operation>)
      keys += op.previous ? UINT32_MAX : 0;
    else if constexpr (requires { op.previous; })
      keys += op.previous ? 1 : 0;
    else
      ++keys;
  });
  return keys;
}

/// Once a write is applied, its results must be sent. While unread answers fill the node's memory, writes
/// with results are therefore refused, and those that are under way wait with theirs, which share the stored
/// values.
template <class Request, class Response>
class write_handler final : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

private:
  static constexpr bool is_txn = std::same_as<Request, pb::TxnRequest>;

  void run() override {
    if constexpr (is_txn)
      txn_ = transaction_of(this->request_, this->context().compacted_by_client,
                            this->context().options.txn_operations_max);
    else
      txn_.success.push_back(operation_of(this->request_));
    keys_ = txn_.only_reads() ? 0 : keys_returned(txn_);
    if (keys_ <= narrow_keys_max) return propose();
    slot_.emplace(this->context().wide_writes, [this] { this->guarded([this] { propose(); }); });
  }

  bool lacks_memory() const { return keys_ > 0 && this->front().budget()->memory.full(); }

  void propose() {
    if (lacks_memory()) throw bad_request{errors::too_many_requests};
    this->apply(std::move(txn_), [this](command_result& applied) {
      if (is_txn && applied.truncated) throw bad_request{errors::too_many_requests}; // it has only read
      applied_ = std::move(applied);
      answer();
    });
  }

  void answer() {
    if (lacks_memory()) {
      retry_ = this->front().after(memory_poll, [this] { answer(); });
      return;
    }
    Response response;
    // A put has no result for a caller who may not read the key, and needs none.
    if constexpr (is_txn)
      fill(response, this->request_, applied_);
    else if (!applied_.results.empty())
      fill(response, applied_.results.front());
    this->respond(response, applied_.revision);
  }

  transaction txn_;
  std::uint64_t keys_ = 0;
  command_result applied_;
  timer retry_;
  std::optional<semaphore::ticket> slot_;
};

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
  return row<write_handler<Request, Response>, Response>(rpc_method{path}, json_path);
}

} // namespace

std::vector<method_row> write_methods() {
  return {
      write_row<pb::PutRequest, pb::PutResponse>("/etcdserverpb.KV/Put", "kv/put"),
      write_row<pb::DeleteRangeRequest, pb::DeleteRangeResponse>("/etcdserverpb.KV/DeleteRange",
                                                                 "kv/deleterange"),
      write_row<pb::TxnRequest, pb::TxnResponse>("/etcdserverpb.KV/Txn", "kv/txn"),
      row<pb::CompactionRequest, pb::HeaderResponse, compact>("/etcdserverpb.KV/Compact", "kv/compaction"),
  };
}

} // namespace troupe::net::etcd
