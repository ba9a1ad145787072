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

bool reads_history(const transaction& txn) {
  return any_operation(txn, []<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, range_operation>)
      return op.at.has_value();
    else
      return false;
  });
}

/// Unlike in etcd, a transaction without operations has not asked for stale data.
bool is_serializable(const pb::TxnRequest& txn) {
  const auto is_stale_read = [](const pb::RequestOp& op) { return op.request_range().serializable(); };
  return txn.success_size() + txn.failure_size() > 0 && std::ranges::all_of(txn.success(), is_stale_read) &&
         std::ranges::all_of(txn.failure(), is_stale_read);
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
    if constexpr (is_txn) {
      translate_txn();
      if (!reads_history(txn_)) return admit();
      learn_compaction(*this, mode_, [this] {
        translate_txn();
        admit();
      });
    } else {
      txn_.success.push_back(operation_of(this->request_));
      admit();
    }
  }

  void translate_txn() {
    txn_ = transaction_of(this->request_, this->context().compacted_by_client,
                          this->context().options.txn_operations_max);
    if (is_serializable(this->request_)) mode_ = consistency::stale;
  }

  void admit() {
    if (txn_.only_reads())
      return this->read(std::move(txn_), mode_, [this](command_result& result) { on_result(result); });
    keys_ = keys_returned(txn_);
    if (keys_ <= narrow_keys_max) return propose();
    slot_.emplace(this->context().wide_writes, [this] { this->guarded([this] { propose(); }); });
  }

  bool lacks_memory() const { return keys_ > 0 && this->front().budget()->memory.full(); }

  void propose() {
    if (lacks_memory()) throw bad_request{errors::too_many_requests};
    this->apply(std::move(txn_), [this](command_result& applied) { on_result(applied); });
  }

  void on_result(command_result& result) {
    applied_ = std::move(result);
    answer();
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
  consistency mode_ = consistency::linearizable;
  std::uint64_t keys_ = 0;
  command_result applied_;
  timer retry_;
  std::optional<semaphore::ticket> slot_;
};

/// `too_old` is told only after the write, which checks the permission. It has no effect then.
void on_compacted(handler& h, std::int64_t revision, bool too_old, answer_body& body) {
  const auto& applied = h.expect<command_result>(body);
  if (too_old) throw bad_request{errors::compacted};
  auto& compacted = h.context().compacted_by_client;
  compacted = std::max(compacted, revision);
  h.respond(pb::HeaderResponse{}, applied.revision);
}

/// Below feature level 14, only this node knows afterwards what the client has asked for.
void compact_unrecorded(handler& h, std::int64_t revision) {
  const compact_history compaction{from_etcd(std::max<std::int64_t>(revision - 1, 1)), true};
  h.submit(h.request_of(h.write_of({{}, {}, compaction})), [&h, revision](answer_body& body) {
    // troupe also compacts by itself, and a client that comes after that has made no mistake.
    if (auto* late = std::get_if<command_result>(&body); late && late->code == outcome::revision_compacted)
      late->code = outcome::applied;
    on_compacted(h, revision, revision <= h.context().compacted_by_client, body);
  });
}

/// In etcd a watch may begin at the compacted revision, in troupe only after it. So one more is kept.
void compact(handler& h, const pb::CompactionRequest& asked) {
  h.ask<query_result>(revision_query(consistency::linearizable), [&h, &asked](const query_result& now) {
    const auto revision = std::max<std::int64_t>(asked.revision(), 0);
    if (revision > to_etcd(now.revision)) throw bad_request{errors::future_revision};
    const bool too_old = revision <= h.context().compacted_by_client;
    const compact_history compaction{from_etcd(std::max<std::int64_t>(revision, 1)), true, true};
    h.submit(h.request_of(h.write_of({{}, {}, compaction})), [&h, revision, too_old](answer_body& body) {
      const auto* why = std::get_if<refusal>(&body);
      if (why && why->kind == refusal_kind::not_possible) return compact_unrecorded(h, revision);
      on_compacted(h, revision, too_old, body);
    });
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
