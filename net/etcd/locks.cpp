// The services Lock and Election. Both are a queue of keys NAME/LEASE in the order of their creation, as in
// etcd's client libraries, so that those and these exclude each other.

#include "net/etcd/methods.hpp"
#include "net/etcd/translation/operations.hpp"

#include <absl/strings/str_cat.h>

namespace troupe::net::etcd {

namespace {

/// Of the lease for a client that brings none.
constexpr std::int64_t session_ttl_ms = 60'000;
/// Before a request is repeated during an outage.
constexpr std::chrono::milliseconds queue_retry{200};

/// The oldest key of the queue.
range_operation head_of(const std::string& name) {
  range_operation head{name + '/', prefix_end(name + '/'), 1};
  head.sort = sort_target::create_revision;
  return head;
}

/// The key that the first operation of a transaction, such a range, has found; null: none.
const key_value* found_in(const command_result& read) {
  const auto& items = std::get<range_result>(read.results.front()).items;
  return items.empty() ? nullptr : &items.front();
}

/// The key that the last operation, a get, has found.
const key_value& own_key_in(const command_result& result) {
  return std::get<get_result>(result.results.back()).found.value();
}

/// An outage of the cluster does not end these calls.
template <class Request>
class waiting_handler : public unary_handler<Request> {
public:
  using unary_handler<Request>::unary_handler;

protected:
  template <class Action>
  void soon(Action action) {
    retry_ = this->front().after(queue_retry, [this, action] { this->guarded(action); });
  }

  /// If the answer tells of an outage, calls `again` later.
  template <class Action>
  bool repeats_after(const answer_body& body, Action again) {
    const auto* why = std::get_if<refusal>(&body);
    const auto* result = std::get_if<command_result>(&body);
    const bool repeats = (why && is_outage(*why)) || (result && result->truncated);
    if (repeats) soon(again);
    return repeats;
  }

  /// Calls then(revision) when a key changes after `seen`, and then(nullopt) if it is time to look anyway.
  template <class Then>
  void wait_for_change(std::string start, std::string end, revision_t seen, Then then) {
    watch_request changes{std::move(start), std::move(end), seen + 1, {}};
    changes.values = false;
    auto asked = this->request_of(std::move(changes));
    asked.local.without_leader = true;
    this->submit(std::move(asked), [this, then](const answer_body& body) {
      if (const auto* watched = std::get_if<watch_result>(&body)) {
        const bool changed = watched->events && !watched->events->empty();
        return then(changed ? std::optional{watched->events->front().revision} : std::nullopt);
      }
      if (std::get<refusal>(body).kind == refusal_kind::stopping) throw bad_request{errors::stopped};
      soon([then] { then(std::nullopt); });
    });
  }

private:
  timer retry_;
};

/// Joins the queue and waits until it is first. net/etcd/queue_keys.hpp says who removes its key otherwise.
template <class Request>
class queue_handler : public waiting_handler<Request> {
public:
  using waiting_handler<Request>::waiting_handler;

protected:
  /// None: an empty value, which does not replace another.
  virtual std::optional<std::string_view> value() const = 0;
  virtual void on_first(const key_value& own, revision_t now) = 0;

private:
  /// Over JSON, a call that is given up goes on until the connection is looked at.
  void check_client() const {
    if (this->call().given_up()) throw bad_request{errors::client_gone};
  }

  void run() override {
    check_client();
    if (this->request_.lease() != 0) return join();
    this->apply(this->granting({}, session_ttl_ms), [this](const command_result& granted) {
      this->request_.set_lease(to_etcd(std::get<lease_result>(granted.results.front()).id));
      join();
    });
  }

  template <class Then>
  void write(transaction txn, queue_keys::removable_key removable, Then then) {
    owner_.write(this->request_of(this->write_of({{}, {}, std::move(txn)})), removable,
                 [this, then](answer_body& body) { this->guarded([&] { then(body); }); });
  }

  put_operation own_put() const {
    const auto lease = this->request_.lease();
    return put_of(absl::StrCat(this->request_.name(), "/", absl::Hex(lease)), value().value_or(""), lease);
  }

  /// Does not write a key that exists: this call may have been given up long ago, at a node that was halted.
  void join() {
    const auto put = own_put();
    const get_operation get{put.key};
    const auto created = [](const command_result& joined) {
      return joined.succeeded ? &own_key_in(joined) : nullptr;
    };
    write({{created_at(put.key, 0)}, {put, get}, {get}}, created, [this](answer_body& body) {
      const auto& joined = this->template expect<command_result>(body);
      own_ = own_key_in(joined);
      has_written_ = joined.succeeded;
      look();
    });
  }

  compare is_queued() const { return created_at(own_.key, to_etcd(own_.create_revision)); }

  static const key_value* still_waiting(const command_result& taken) {
    if (!taken.succeeded || found_in(taken)->key == own_key_in(taken).key) return nullptr;
    return &own_key_in(taken);
  }

  /// From an earlier call with the same lease, which then cannot remove the key any more.
  void take_over() {
    auto head = head_of(this->request_.name());
    head.keys_only = true;
    const auto rewrite =
        value() ? operation{own_put()} : operation{touch_operation{own_.key, key_end::kept()}};
    const transaction taking{{is_queued()}, {std::move(head), rewrite, get_operation{own_.key}}, {}};
    write(taking, still_waiting, [this](answer_body& body) {
      if (this->repeats_after(body, [this] { take_over(); })) return;
      const auto& taken = this->template expect<command_result>(body);
      if (!taken.succeeded) return on_key_gone();
      own_ = own_key_in(taken);
      has_written_ = true;
      if (still_waiting(taken)) return look();
      on_first(own_, taken.revision);
    });
  }

  void on_key_gone() {
    if (has_written_) throw bad_request{errors::session_expired};
    join(); // an earlier call has just removed it
  }

  /// Each waiter watches only the key before its own, so a release wakes one.
  void look() {
    auto before = head_of(this->request_.name());
    before.reverse = before.keys_only = true;
    before.filter.max_create = own_.create_revision - 1;
    transaction looking{{is_queued()}, {std::move(before), get_operation{own_.key}}, {}};
    this->submit(this->reading(std::move(looking)), [this](answer_body& body) {
      if (this->repeats_after(body, [this] { look(); })) return;
      const auto& seen = this->template expect<command_result>(body);
      check_client();
      if (!seen.succeeded) return on_key_gone();
      if (const auto* other = found_in(seen); other && has_written_)
        return this->wait_for_change(other->key, other->key + '\0', seen.revision, [this](auto) { look(); });
      if (!has_written_ || own_key_in(seen).mod_revision != own_.mod_revision) return take_over();
      owner_.keep();
      on_first(own_, seen.revision);
    });
  }

  key_value own_;
  bool has_written_ = false;
  queue_keys::owner owner_{this->context().queue_keys};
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
    submit(reading(transaction{{}, {std::move(head)}, {}}), [this, at](answer_body& body) {
      if (repeats_after(body, [this, at] { look(at); })) return;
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
  h.read(transaction{{}, {head_of(asked.name())}, {}}, consistency::linearizable,
         [&h](const command_result& read) {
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
