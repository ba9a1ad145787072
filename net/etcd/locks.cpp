// The services Lock and Election. Both are a queue of keys NAME/LEASE in the order of their creation, as in
// etcd's client libraries, so that those and these exclude each other.

#include "net/etcd/methods.hpp"
#include "net/etcd/translation/operations.hpp"

#include <absl/strings/str_cat.h>

namespace troupe::net::etcd {

namespace {

/// Of the lease for a client that brings none.
constexpr std::int64_t session_ttl_ms = 60'000;
/// Between two looks at a queue when the node refuses to watch it.
constexpr std::chrono::milliseconds queue_retry{200};

/// The oldest key of the queue.
range_operation head_of(const std::string& name) {
  range_operation head{name + '/', prefix_end(name + '/'), 1};
  head.sort = sort_target::create_revision;
  return head;
}

/// The key that a transaction with one such range has found; null: none.
const key_value* found_in(const command_result& read) {
  if (read.truncated) throw bad_request{errors::too_many_requests};
  const auto& items = std::get<range_result>(read.results.front()).items;
  return items.empty() ? nullptr : &items.front();
}

template <class Request>
class waiting_handler : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

protected:
  /// Calls then(revision) when a key changes after `seen`, and then(nullopt) if it is time to look anyway.
  template <class Then>
  void wait_for_change(std::string start, std::string end, revision_t seen, Then then) {
    watch_request changes{std::move(start), std::move(end), seen + 1, {}};
    changes.values = false;
    this->submit(this->request_of(std::move(changes)), [this, then](const answer_body& body) {
      if (const auto* watched = std::get_if<watch_result>(&body)) {
        const bool changed = watched->events && !watched->events->empty();
        return then(changed ? std::optional{watched->events->front().revision} : std::nullopt);
      }
      const auto& why = std::get<refusal>(body);
      if (why.kind == refusal_kind::stopping) throw bad_request{errors::stopped};
      // An election of the cluster's leader must not cost the place in the queue.
      retry_ = this->front().after(queue_retry, [this, then] { this->guarded([&] { then(std::nullopt); }); });
    });
  }

private:
  timer retry_;
};

/// Joins the queue and waits until it is first. A client that gives up leaves the queue.
template <class Request>
class queue_handler : public waiting_handler<Request> {
public:
  using waiting_handler<Request>::waiting_handler;
  ~queue_handler() override {
    // The lease removes the key if this fails.
    if (leave_) this->front().submit(*std::move(leave_), {}, [](const answer_body&) {});
  }

protected:
  /// None: an empty value, which does not replace another.
  virtual std::optional<std::string_view> value() const = 0;
  virtual void on_first(const key_value& own, revision_t now) = 0;

private:
  void run() override {
    if (this->request_.lease() != 0) return join(this->request_.lease());
    this->apply(command{{}, {}, grant_lease{{}, session_ttl_ms}}, [this](const command_result& granted) {
      join(to_etcd(std::get<lease_result>(granted.results.front()).id));
    });
  }

  void join(std::int64_t lease) {
    const auto key = absl::StrCat(this->request_.name(), "/", absl::Hex(lease));
    const auto put = put_of(key, value().value_or(""), lease);
    transaction joining{{created_at(key, 0)}, {put, get_operation{key}}, {get_operation{key}}};
    if (value()) {
      const compare same{key, compare_target::value, compare_op::equal, put.value};
      joining.failure.insert(joining.failure.begin(), transaction{{same}, {}, {put}});
    }
    this->apply(std::move(joining), [this](command_result& joined) {
      own_ = std::move(std::get<get_result>(joined.results.back()).found).value_or(key_value{});
      // An older key may hold the lock for an earlier call.
      if (joined.succeeded) prepare_to_leave();
      look();
    });
  }

  compare is_queued() const { return created_at(own_.key, to_etcd(own_.create_revision)); }

  void prepare_to_leave() {
    const transaction leaving{{is_queued()}, {delete_operation{own_.key}}, {}};
    leave_ = this->request_of(this->write_of({{}, {}, leaving}));
    leave_->timeout_ms = this->front().timeout_ms();
  }

  /// Each waiter watches only the key before its own, so a release wakes one.
  void look() {
    auto before = head_of(this->request_.name());
    before.reverse = before.keys_only = true;
    before.filter.max_create = own_.create_revision - 1;
    this->apply(transaction{{is_queued()}, {std::move(before)}, {}}, [this](const command_result& read) {
      if (!read.succeeded) throw bad_request{errors::session_expired};
      if (const auto* other = found_in(read)) {
        prepare_to_leave();
        return this->wait_for_change(other->key, other->key + '\0', read.revision, [this](auto) { look(); });
      }
      leave_.reset();
      on_first(own_, read.revision);
    });
  }

  key_value own_;
  std::optional<request> leave_;
};

class lock_handler final : public queue_handler<pb::LockRequest> {
public:
  using queue_handler::queue_handler;

private:
  std::optional<std::string_view> value() const override { return std::nullopt; }
  void on_first(const key_value& own, revision_t now) override {
    pb::LockResponse response;
    response.set_key(own.key);
    respond(response, now);
  }
};

class campaign_handler final : public queue_handler<pb::CampaignRequest> {
public:
  using queue_handler::queue_handler;

private:
  std::optional<std::string_view> value() const override { return request_.value(); }
  void on_first(const key_value& own, revision_t now) override {
    pb::CampaignResponse response;
    auto& leader = *response.mutable_leader();
    leader.set_name(request_.name());
    leader.set_key(own.key);
    leader.set_rev(to_etcd(own.create_revision));
    leader.set_lease(to_etcd(own.lease));
    respond(response, now);
  }
};

/// Sends every leader and every value that it proclaims: it reads the queue at each revision that changes it.
class observe_handler final : public waiting_handler<pb::LeaderRequest> {
public:
  using waiting_handler::waiting_handler;

  void on_writable() override {
    if (std::exchange(stalled_, false)) wait();
  }

private:
  void run() override {
    end_without_leader();
    look(std::nullopt);
  }

  void look(std::optional<revision_t> at) {
    auto head = head_of(request_.name());
    head.at = at;
    const auto reading = write_of({{}, {}, transaction{{}, {std::move(head)}, {}}});
    submit(request_of(reading), [this, at](answer_body& body) {
      if (auto* late = std::get_if<command_result>(&body); late && late->code == outcome::revision_compacted)
        return look(std::nullopt);
      const auto& read = expect<command_result>(body);
      seen_ = at.value_or(read.revision);
      if (const auto* leader = found_in(read)) show(*leader);
      stalled_ = call().congested();
      if (!stalled_) wait();
    });
  }

  void show(const key_value& leader) {
    if (leader.key == shown_.kv().key() && to_etcd(leader.mod_revision) == shown_.kv().mod_revision()) return;
    shown_.Clear();
    fill_header(*shown_.mutable_header(), seen_);
    fill(*shown_.mutable_kv(), leader);
    send(shown_);
  }

  void wait() {
    auto queue = head_of(request_.name());
    wait_for_change(std::move(queue.start), std::move(queue.end), seen_,
                    [this](std::optional<revision_t> at) { look(at); });
  }

  pb::LeaderResponse shown_;
  revision_t seen_;
  bool stalled_ = false;
};

void respond_when_applied(handler& h, transaction txn) {
  h.apply(std::move(txn),
          [&h](const command_result& applied) { h.respond(pb::HeaderResponse{}, applied.revision); });
}

template <class Request>
compare still_leads(const Request& asked) {
  if (!asked.has_leader()) throw bad_request{errors::leader_missing};
  return created_at(asked.leader().key(), asked.leader().rev());
}

void unlock(handler& h, const pb::UnlockRequest& asked) {
  if (asked.key().empty()) throw bad_request{errors::empty_key};
  respond_when_applied(h, {{}, {delete_operation{asked.key()}}, {}});
}

void resign(handler& h, const pb::ResignRequest& asked) {
  respond_when_applied(h, {{still_leads(asked)}, {delete_operation{asked.leader().key()}}, {}});
}

void proclaim(handler& h, const pb::ProclaimRequest& asked) {
  transaction txn{
      {still_leads(asked)}, {put_of(asked.leader().key(), asked.value(), asked.leader().lease())}, {}};
  h.apply(std::move(txn), [&h](const command_result& applied) {
    if (!applied.succeeded) throw bad_request{errors::not_elected};
    h.respond(pb::HeaderResponse{}, applied.revision);
  });
}

void show_leader(handler& h, const pb::LeaderRequest& asked) {
  h.apply(transaction{{}, {head_of(asked.name())}, {}}, [&h](const command_result& read) {
    const auto* leader = found_in(read);
    if (!leader) throw bad_request{errors::nobody_elected};
    pb::LeaderResponse response;
    fill(*response.mutable_kv(), *leader);
    h.respond(response, read.revision);
  });
}

} // namespace

std::vector<method_row> lock_and_election_methods() {
  return {
      row<lock_handler, pb::LockResponse>({"/v3lockpb.Lock/Lock", false, false, true}, "lock/lock"),
      row<pb::UnlockRequest, pb::HeaderResponse, unlock>("/v3lockpb.Lock/Unlock", "lock/unlock"),
      row<campaign_handler, pb::CampaignResponse>({"/v3electionpb.Election/Campaign", false, false, true},
                                                  "election/campaign"),
      row<pb::ProclaimRequest, pb::HeaderResponse, proclaim>("/v3electionpb.Election/Proclaim",
                                                             "election/proclaim"),
      row<pb::LeaderRequest, pb::LeaderResponse, show_leader>("/v3electionpb.Election/Leader",
                                                              "election/leader"),
      row<observe_handler, pb::LeaderResponse>({"/v3electionpb.Election/Observe", false, true, true},
                                               "election/observe"),
      row<pb::ResignRequest, pb::HeaderResponse, resign>("/v3electionpb.Election/Resign", "election/resign"),
  };
}

} // namespace troupe::net::etcd
