#pragma once

// What the handlers of all methods have in common.

#include "net/etcd/service.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/values.hpp"
#include "net/frontend/frontend.hpp"

#include <optional>

namespace troupe::net::etcd {

using request_body = decltype(request::body);

/// Has at most one request open at the node, and cancels it when the call is over. So a continuation may
/// refer to the handler and to its members.
class handler : public rpc_handler {
public:
  handler(etcd_context& context, rpc_call& call) : context_(context), call_(call) {}
  handler(const handler&) = delete;
  handler& operator=(const handler&) = delete;
  ~handler() override;

  etcd_context& context() const { return context_; }
  frontend& front() const { return context_.front; }
  rpc_call& call() const { return call_; }

  /// A request of this caller, within the call's time-out and the node's.
  request request_of(request_body body) const;
  /// Throws bad_request if the command is invalid or too large.
  write_request write_of(const command& proposed) const;

  command granting(lease_id id, std::int64_t ttl_ms) const {
    return {{}, {}, grant_lease{id, ttl_ms, front().level() >= levels::shared_leases}};
  }

  /// A request for a transaction that only reads.
  request reading(transaction txn, consistency mode = consistency::linearizable) const;

  /// then(answer_body&) gets any answer, perhaps before this returns. It may throw bad_request.
  template <class Then>
  void submit(request&& asked, Then then, bool whole_answer = false) {
    const auto id = front().submit(std::move(asked), {.whole_answer = whole_answer},
                                   [this, then = std::move(then)](answer_body& body) mutable {
                                     open_ = 0;
                                     note_compaction(body);
                                     guarded([&] { then(body); });
                                   });
    if (front().is_open(id)) open_ = id;
  }
  /// then(Result&) gets a successful answer. Any other ends the call.
  template <class Result, class Then>
  void ask(request_body body, Then then, bool whole_answer = false) {
    submit(
        request_of(std::move(body)),
        [this, then = std::move(then)](answer_body& got) mutable { then(expect<Result>(got)); },
        whole_answer);
  }
  /// then(command_result&) gets all results: once the command is applied, an error would be a lie.
  template <class Then>
  void apply(const command& proposed, Then then) {
    may_have_effect_ = true;
    ask<command_result>(write_of(proposed), std::move(then), true);
  }
  template <class Then>
  void apply(transaction txn, Then then) {
    apply(command{{}, {}, std::move(txn)}, std::move(then));
  }
  /// then(command_result&) gets all results of a transaction that only reads.
  template <class Then>
  void read(transaction txn, consistency mode, Then then) {
    submit(reading(std::move(txn), mode),
           [this, then = std::move(then)](answer_body& got) mutable { then(expect_whole(got)); });
  }
  /// The answer if it is a success. Otherwise throws bad_request.
  template <class Result>
  Result& expect(answer_body& body) const {
    if (auto failure = failure_of(body)) throw bad_request{*std::move(failure)};
    return std::get<Result>(body);
  }

  /// Likewise for a transaction that only reads, whose results may have been dropped.
  command_result& expect_whole(answer_body& body) const;

  void fill_header(pb::ResponseHeader& header, revision_t revision) const;
  void send(const google::protobuf::Message& response, shared_bytes rest = nullptr);
  /// Sends the one response of the call, with a header.
  template <class Response>
  void respond(Response&& response, revision_t revision, const shared_bytes& rest = nullptr) {
    fill_header(*response.mutable_header(), revision);
    send(response, rest);
    call_.finish({});
  }

protected:
  /// For streams: if the client has asked for it, the call ends when the leader is missing.
  void end_without_leader();
  /// Throws bad_request, also if the client requires a leader that is missing.
  void parse(std::string_view bytes, google::protobuf::Message& into);
  /// Ends the call if the action throws bad_request.
  template <class Action>
  void guarded(Action&& action) {
    try {
      action();
    } catch (bad_request& bad) {
      call_.finish(std::move(bad.status));
    }
  }

private:
  std::optional<rpc_status> failure_of(const answer_body& body) const;
  void note_compaction(const answer_body& body);
  void charge_for_decoding(std::string_view bytes, const google::protobuf::Descriptor& type);

  etcd_context& context_;
  rpc_call& call_;
  request_id open_ = 0;
  std::size_t decoded_bytes_ = 0; ///< counted in the node's memory
  bool needs_leader_ = false;
  bool may_have_effect_ = false;
};

/// The handler of a method with one request.
template <class Request>
class unary_handler : public handler {
public:
  using request_type = Request;
  using handler::handler;

  void on_message(std::string_view bytes) final {
    guarded([&] {
      parse(bytes, request_);
      run();
    });
  }

protected:
  virtual void run() = 0;

  Request request_;
};

/// The handler of a method that needs no state but its request: void serve(handler&, const Request&).
template <class Request, auto serve>
class function_handler final : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

private:
  void run() override { serve(*this, this->request_); }
};

/// The cheapest read of a range: it shows the revisions of the history, and needs permission to read the
/// range.
inline range_query count_query(std::string start, std::string end) {
  return {.start = std::move(start), .end = std::move(end), .at = {}, .count = count_mode::only};
}

/// A read that shows only the revision. It needs permission to write some key, and none to read.
inline read_request revision_query(consistency mode) {
  return {lease_query{{lease_id{limits::lease_id_max}}, {}}, mode};
}

/// Brings etcd_context::compacted_by_client up to date, and calls then().
template <class Then>
void learn_compaction(handler& h, consistency mode, Then then) {
  auto asked = h.request_of(revision_query(mode));
  asked.from = {member_caller}; // the caller may have no permission to write
  h.submit(std::move(asked), [&h, then](answer_body& body) {
    h.expect<query_result>(body);
    then();
  });
}

} // namespace troupe::net::etcd
