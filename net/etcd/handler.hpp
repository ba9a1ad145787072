#pragma once

// What the handlers of all methods have in common.

#include "net/etcd/service.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/values.hpp"
#include "net/frontend/frontend.hpp"

#include <optional>

namespace troupe::net::etcd {

using request_body = decltype(request::body);

/// The base of all handlers of etcd's methods. A handler may have at most one request of submit() open at the
/// node, and cancels it when the call is over. So a continuation may refer to the handler and to its members.
class handler : public rpc_handler {
public:
  handler(etcd_context& context, rpc_call& call) : context_(context), call_(call) {}
  handler(const handler&) = delete;
  handler& operator=(const handler&) = delete;
  ~handler() override;

  etcd_context& context() const { return context_; }
  frontend& front() const { return context_.front; }
  rpc_call& call() const { return call_; }

  /// Returns a request with the credentials of the call. Its time-out is the smaller of the call's and the
  /// node's, and starts anew for each request. A stale read_request and a status_request are marked as
  /// needing no leader, and every request has local_options::sees_foreign_leases.
  request request_of(request_body body) const;
  /// Checks and encodes a command, and attaches the warnings about its values. Throws bad_request if it is
  /// invalid or too large. The bound of a range may be one byte longer than the configured limit for keys.
  write_request write_of(const command& proposed) const;

  /// Returns the command that grants a lease; with the id 0 the cluster chooses one. The lease is shared
  /// (grant_lease::shared).
  command granting(lease_id id, std::int64_t ttl_ms) const { return {{}, {}, grant_lease{id, ttl_ms, true}}; }

  /// Returns a request for a transaction that only reads. Throws as write_of() does.
  request reading(transaction txn, consistency mode = consistency::linearizable) const;

  /// Sends a request to the node, and calls then(answer_body&) with its answer or refusal, perhaps before
  /// this returns. If `then` throws bad_request, the call ends with that status. `whole_answer` is as in
  /// submit_options. Each answer may raise etcd_context::compacted_by_client first. Precondition: no other
  /// request of submit() is open; `then` may submit the next one.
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
  /// Submits request_of(body), and calls then(Result&) if the answer is a success. Any other answer ends the
  /// call with the status from failure_of().
  template <class Result, class Then>
  void ask(request_body body, Then then, bool whole_answer = false) {
    submit(
        request_of(std::move(body)),
        [this, then = std::move(then)](answer_body& got) mutable { then(expect<Result>(got)); },
        whole_answer);
  }
  /// Proposes a command, and calls then(command_result&) once it is applied; any other outcome ends the call.
  /// A transaction whose comparisons fail is applied too: check command_result::succeeded. The results are
  /// not dropped for lack of memory, because an error would be false once the command is applied. Throws as
  /// write_of() does.
  template <class Then>
  void apply(const command& proposed, Then then) {
    may_have_effect_ = true;
    ask<command_result>(write_of(proposed), std::move(then), true);
  }
  template <class Then>
  void apply(transaction txn, Then then) {
    apply(command{{}, {}, std::move(txn)}, std::move(then));
  }
  /// Runs a transaction that only reads, and calls then(command_result&) with all its results. An error, or
  /// results that were dropped, end the call; comparisons that fail do not. Throws as write_of() does.
  template <class Then>
  void read(transaction txn, consistency mode, Then then) {
    submit(reading(std::move(txn), mode),
           [this, then = std::move(then)](answer_body& got) mutable { then(expect_whole(got)); });
  }
  /// Returns the answer as a Result, which must be the type that the request yields. Throws bad_request
  /// instead if failure_of() returns a status.
  template <class Result>
  Result& expect(answer_body& body) const {
    if (auto failure = failure_of(body)) throw bad_request{*std::move(failure)};
    return std::get<Result>(body);
  }

  /// Does what expect() does for a transaction that only reads. Also throws, with errors::busy, if its
  /// results were dropped (command_result::truncated).
  command_result& expect_whole(answer_body& body) const;

  /// Sets the cluster id, the member id, the term (at least 1) and `revision`, which it converts to etcd's
  /// numbering.
  void fill_header(pb::ResponseHeader& header, revision_t revision) const;
  /// Sends one response and leaves the call open. `rest`, if not null, holds further encoded fields of the
  /// same message, which are not copied here.
  void send(const google::protobuf::Message& response, shared_bytes rest = nullptr);
  /// Fills in the header of the response, sends it as send() does, and finishes the call with OK.
  template <class Response>
  void respond(Response&& response, revision_t revision, const shared_bytes& rest = nullptr) {
    fill_header(*response.mutable_header(), revision);
    send(response, rest);
    call_.finish({});
  }

protected:
  /// Arranges for a stream to end with errors::no_leader when the leader goes missing. Does nothing unless
  /// the client has asked for that (rpc_metadata::requires_leader).
  void end_without_leader();
  /// Decodes a message of the client into `into`. Throws bad_request if the message is invalid or exceeds
  /// `request_bytes_max` or message_parts_max, if there is no memory to decode it, or if the client requires
  /// a leader and that is missing. Memory for a large decoded message stays reserved until the next parse()
  /// or the end of the handler.
  void parse(std::string_view bytes, google::protobuf::Message& into);
  /// Runs the action. If that throws bad_request, ends the call with its status.
  template <class Action>
  void guarded(Action&& action) {
    try {
      action();
    } catch (bad_request& bad) {
      call_.finish(std::move(bad.status));
    }
  }

private:
  /// Returns status_of() for a refusal, or for a query_result or command_result whose `code` is a failure.
  /// Returns nothing for any other answer, even a failed watch_result. Overload becomes errors::busy, after
  /// which clients retry, unless apply() has been called.
  std::optional<rpc_status> failure_of(const answer_body& body) const;
  /// Raises etcd_context::compacted_by_client to what the answer reports, if that is a query_result.
  void note_compaction(const answer_body& body);
  /// Reserves memory for the decoded form of a message, in place of that for the previous one. Small messages
  /// are not counted. Throws bad_request if the message has too many parts or they do not fit.
  void charge_for_decoding(std::string_view bytes, const google::protobuf::Descriptor& type);

  etcd_context& context_;
  rpc_call& call_;
  request_id open_ = 0;           ///< the open request of submit(); 0: none
  std::size_t decoded_bytes_ = 0; ///< reserved by charge_for_decoding()
  bool needs_leader_ = false;     ///< the call is registered with etcd_context::leader
  bool may_have_effect_ = false;  ///< apply() has been called
};

/// The handler of a method with one request.
template <class Request>
class unary_handler : public handler {
public:
  using request_type = Request;
  using handler::handler;

  /// Parses the message into `request_` and calls run(). If either throws bad_request, the call ends with
  /// that status.
  void on_message(std::string_view bytes) final {
    guarded([&] {
      parse(bytes, request_);
      run();
    });
  }

protected:
  /// Serves `request_`, which has been parsed. It may throw bad_request. The call stays open until the
  /// handler finishes it, which may be after this returns.
  virtual void run() = 0;

  Request request_;
};

/// The handler of a method that needs no state but its request. It calls `serve`, a function void(handler&,
/// const Request&). Both arguments live until the call is over.
template <class Request, auto serve>
class function_handler final : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

private:
  void run() override { serve(*this, this->request_); }
};

/// Returns a query that only counts the keys in [start, end); an empty `end` is no bound. It is the cheapest
/// read that reports the newest and the compacted revision and checks the permission to read the range.
inline range_query count_query(std::string start, std::string end) {
  return {.start = std::move(start), .end = std::move(end), .at = {}, .count = count_mode::only};
}

/// Returns a read whose only purpose is the revision in its answer. It needs permission to write some key,
/// and none to read.
inline read_request revision_query(consistency mode) {
  return {lease_query{{lease_id{limits::lease_id_max}}, {}}, mode};
}

/// Makes a read of consistency `mode`, whose answer raises etcd_context::compacted_by_client, and then calls
/// then(). If the read fails, the call ends instead.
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
