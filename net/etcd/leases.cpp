// The service Lease.

#include "net/etcd/methods.hpp"

namespace troupe::net::etcd {

namespace {

/// etcd's bounds. It raises a shorter TTL, and refuses a longer one.
constexpr std::int64_t ttl_s_min = 2;
constexpr std::int64_t ttl_s_max = 9'000'000'000;

/// A lease that was granted over HTTP may have less than a second, but 0 would mean that it has expired.
std::int64_t ttl_seconds(const lease_status& lease) {
  return std::max<std::int64_t>(lease.ttl_ms / 1000, 1);
}

void grant(handler& h, const pb::LeaseGrantRequest& asked) {
  if (asked.ttl() > ttl_s_max) throw bad_request{errors::ttl_too_large};
  const auto ttl_s = std::clamp(asked.ttl(), ttl_s_min, limits::ttl_ms_max / 1000);
  h.apply(h.granting(lease_of(asked.id()), ttl_s * 1000), [&h, ttl_s](const command_result& applied) {
    pb::LeaseResponse response;
    response.set_id(to_etcd(std::get<lease_result>(applied.results.front()).id));
    response.set_ttl(ttl_s);
    h.respond(response, applied.revision);
  });
}

void revoke(handler& h, const pb::LeaseID& asked) {
  if (asked.id() <= 0) throw bad_request{errors::lease_not_found};
  h.apply(command{{}, {}, revoke_lease{lease_of(asked.id())}},
          [&h](const command_result& applied) { h.respond(pb::HeaderResponse{}, applied.revision); });
}

/// Renews one lease at a time, so that the answers have the order of the requests.
class keep_alive_handler final : public handler {
public:
  using request_type = pb::LeaseID;
  keep_alive_handler(etcd_context& context, rpc_call& call) : handler(context, call) { end_without_leader(); }

  void on_message(std::string_view bytes) override {
    guarded([&] {
      pb::LeaseID asked;
      parse(bytes, asked);
      renewing_ = true;
      call().pause_reading(true);
      const auto id = asked.id();
      submit(request_of(id > 0 ? request_body{renew_leases_request{{lease_of(id)}}}
                               : request_body{revision_query(consistency::stale)}),
             [this, id](answer_body& body) {
               if (needs_new_login(body)) throw bad_request{errors::log_in_again};
               on_renewed(id, expect<query_result>(body));
             });
    });
  }
  void on_half_close() override {
    half_closed_ = true;
    go_on();
  }
  void on_writable() override { go_on(); }

private:
  /// etcd renews without a token, so Patroni demotes its primary if a renewal is refused for one. After
  /// UNAVAILABLE it tries again, and meanwhile its watch ends and logs in.
  bool needs_new_login(const answer_body& body) const {
    const auto* why = std::get_if<refusal>(&body);
    return why && why->kind == refusal_kind::unauthenticated && call().metadata().as_json;
  }

  void on_renewed(std::int64_t id, const query_result& renewed) {
    pb::LeaseResponse response;
    fill_header(*response.mutable_header(), renewed.revision);
    response.set_id(id);
    if (id > 0 && !renewed.leases.empty()) response.set_ttl(ttl_seconds(renewed.leases.front()));
    send(response);
    renewing_ = false;
    go_on();
  }
  void go_on() {
    if (renewing_) return;
    if (half_closed_) return call().finish({});
    call().pause_reading(call().congested());
  }

  bool renewing_ = false;
  bool half_closed_ = false;
};

class time_to_live_handler final : public unary_handler<pb::LeaseTimeToLiveRequest> {
public:
  using unary_handler::unary_handler;

private:
  void run() override {
    response_.set_id(request_.id());
    response_.set_ttl(-1);
    const auto asked = request_.id() > 0 ? read_request{lease_query{{lease_of(request_.id())}, {}, true}}
                                         : revision_query(consistency::linearizable);
    ask<query_result>(asked, [this](const query_result& read) {
      if (request_.id() <= 0 || read.leases.empty()) return respond(response_, read.revision);
      const auto& lease = read.leases.front();
      response_.set_grantedttl(ttl_seconds(lease));
      // A new leader gives every lease its whole TTL.
      response_.set_ttl((lease.left_ms < 0 ? lease.ttl_ms : lease.left_ms) / 1000);
      if (!request_.keys()) return respond(response_, read.revision);
      read_keys({});
    });
  }

  void read_keys(const std::string& after) {
    const lease_keys_query page{lease_of(request_.id()), after, UINT32_MAX};
    ask<query_result>(read_request{page, consistency::stale}, [this](const query_result& read) {
      for (const auto& item : read.items)
        response_.add_keys(item.key);
      if (read.more) return read_keys(read.items.back().key);
      respond(response_, read.revision);
    });
  }

  pb::LeaseTimeToLiveResponse response_;
};

class lease_list_handler final : public unary_handler<pb::EmptyRequest> {
public:
  using unary_handler::unary_handler;

private:
  void run() override { read_after({}); }

  void read_after(lease_id after) {
    ask<query_result>(read_request{lease_query{{}, after}}, [this](const query_result& read) {
      for (const auto& lease : read.leases)
        response_.add_leases()->set_id(to_etcd(lease.id));
      if (read.more) return read_after(read.leases.back().id);
      respond(response_, read.revision);
    });
  }

  pb::LeaseLeasesResponse response_;
};

} // namespace

std::vector<method_row> lease_methods() {
  return {
      row<pb::LeaseGrantRequest, pb::LeaseResponse, grant>("/etcdserverpb.Lease/LeaseGrant", "lease/grant"),
      row<pb::LeaseID, pb::HeaderResponse, revoke>("/etcdserverpb.Lease/LeaseRevoke", "lease/revoke"),
      row<keep_alive_handler, pb::LeaseResponse>({"/etcdserverpb.Lease/LeaseKeepAlive", true, true, true},
                                                 "lease/keepalive"),
      row<time_to_live_handler, pb::LeaseTimeToLiveResponse>({"/etcdserverpb.Lease/LeaseTimeToLive"},
                                                             "lease/timetolive"),
      row<lease_list_handler, pb::LeaseLeasesResponse>({"/etcdserverpb.Lease/LeaseLeases"}, "lease/leases"),
  };
}

} // namespace troupe::net::etcd
