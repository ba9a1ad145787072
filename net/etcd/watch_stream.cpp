#include "net/etcd/watch_stream.hpp"

#include "net/etcd/methods.hpp"

#include <prometheus/gauge.h>

namespace troupe::net::etcd {

namespace {

/// For the confirmation that this node has the newest revision.
constexpr std::uint32_t leader_patience_ms = 1'000;

/// As grpc-go prints an error. Clients log in again if they find that of an invalid token.
std::string reason_of(const rpc_status& status) {
  const auto* code = status.code == rpc_code::permission_denied ? "PermissionDenied"
                     : status.code == rpc_code::unauthenticated ? "Unauthenticated"
                                                                : "InvalidArgument";
  return std::string{"rpc error: code = "} + code + " desc = " + status.message;
}

/// Clients open a new stream after UNAVAILABLE, and resume. After "no leader" they give up instead.
rpc_status stream_end_of(const refusal& why, const rpc_metadata& call) {
  const bool no_quorum = why.kind == refusal_kind::no_leader || why.kind == refusal_kind::timed_out;
  if (no_quorum && call.requires_leader) return errors::no_leader;
  return {rpc_code::unavailable, why.detail};
}

} // namespace

class watch_stream::sink final : public watch_sink {
public:
  sink(watch_stream& stream, watch& fed) : stream_(stream), fed_(fed), kinds_(fed.kinds) {}

  std::string render(const std::vector<revision_events>& events) const override {
    return encode_events(events, kinds_);
  }
  std::uint32_t form() const override { return (kinds_.puts ? 1 : 0) | (kinds_.deletes ? 2 : 0); }
  void on_update(watch_id, watch_update&& update) override { stream_.on_update(fed_, std::move(update)); }
  void on_end(watch_id, const answer_body& why) override { stream_.on_end(fed_, why); }

private:
  watch_stream& stream_;
  watch& fed_;
  event_kinds kinds_;
};

watch_stream::~watch_stream() {
  for (const auto& entry : watches_)
    stop_feeding(entry.second);
}

void watch_stream::stop_feeding(const watch& one) {
  context().watchers.Decrement();
  front().cancel_watch(one.feed);
  if (one.reading != 0) front().cancel(one.reading);
}

void watch_stream::read_newest(request asked, const std::function<void(answer_body&)>& then) {
  auto locally = asked;
  std::get<read_request>(locally.body).mode = consistency::stale;
  locally.local.without_leader = true;
  if (front().leader() != leader_state::known) return submit(std::move(locally), then);
  asked.timeout_ms = std::min(asked.timeout_ms, leader_patience_ms);
  // On the heap, because a reply_handler has little room.
  const auto fallback =
      std::make_shared<std::pair<request, std::function<void(answer_body&)>>>(std::move(locally), then);
  submit(std::move(asked), [this, fallback](answer_body& body) {
    auto& [again, go_on] = *fallback;
    const auto* why = std::get_if<refusal>(&body);
    if (why && is_outage(*why)) return submit(std::move(again), go_on);
    go_on(body);
  });
}

void watch_stream::on_message(std::string_view bytes) {
  guarded([&] {
    pb::WatchRequest asked;
    parse(bytes, asked);
    busy_ = true;
    call().pause_reading(true);
    if (asked.has_create_request()) return create(asked.create_request());
    if (asked.has_progress_request()) return begin_progress();
    if (asked.has_cancel_request()) cancel(asked.cancel_request().watch_id());
    request_done();
  });
}

void watch_stream::on_half_close() {
  half_closed_ = true;
  go_on();
}

void watch_stream::on_writable() {
  for (const auto id : std::exchange(stalled_, {}))
    if (const auto found = watches_.find(id); found != watches_.end()) resume(found->second);
  go_on();
}

void watch_stream::request_done() {
  busy_ = false;
  go_on();
}

void watch_stream::go_on() {
  if (busy_) return;
  // Patroni does not notice a cancelled watch unless its stream ends.
  if (half_closed_ && watches_.empty()) return call().finish({});
  call().pause_reading(call().congested());
}

void watch_stream::create(const pb::WatchCreateRequest& asked) {
  const auto key = asked.key().empty() ? std::string(1, '\0') : asked.key();
  watch next;
  next.id = asked.watch_id();
  next.wanted.start = key;
  next.wanted.end = end_of_range(key, asked.range_end());
  next.wanted.previous = asked.prev_kv();
  // Nothing happens at etcd's first revision.
  if (asked.start_revision() > 0)
    next.wanted.from = std::max(from_etcd(asked.start_revision()), revision_t{1});
  for (const auto filter : asked.filters()) {
    if (filter == pb::WatchCreateRequest::NOPUT) next.kinds.puts = false;
    if (filter == pb::WatchCreateRequest::NODELETE) next.kinds.deletes = false;
  }
  next.is_before_all = asked.start_revision() < 0;
  next.from_empty_store = asked.start_revision() == 1;
  next.notify = asked.progress_notify();
  next.fragment = asked.fragment();
  // Checks the permission, and finds the newest revision and the compacted one.
  const auto from = next.wanted.from.value_or(revision_t{});
  auto history = history_request(next.wanted, from, consistency::linearizable);
  read_newest(std::move(history), [this, next = std::make_shared<watch>(std::move(next))](answer_body& body) {
    const auto* why = std::get_if<refusal>(&body);
    if (!why) return begin(std::move(*next), expect<query_result>(body));
    if (why->kind != refusal_kind::forbidden && why->kind != refusal_kind::unauthenticated)
      throw bad_request{stream_end_of(*why, call().metadata())};
    refuse_creation(announced_, reason_of(status_of(*why, call().metadata().from)));
  });
}

void watch_stream::refuse_creation(revision_t now, const std::string& reason) {
  auto response = response_for(no_watch, now);
  response.set_created(true);
  response.set_canceled(true);
  response.set_cancel_reason(reason);
  send(response);
  request_done();
}

void watch_stream::begin(watch&& next, const query_result& history) {
  const auto now = history.revision;
  if (next.wanted.start == next.wanted.end) return refuse_creation(now, "mvcc: watcher range is empty");
  if (next.wanted.start.size() + next.wanted.end.size() > 2 * front().limits().key_bytes + 1)
    return refuse_creation(now, "the keys of the range are longer than [limits] key_bytes");
  if (next.id == 0) {
    while (watches_.contains(next_id_))
      ++next_id_;
    next.id = next_id_++;
  } else if (watches_.contains(next.id)) {
    return refuse_creation(now, "mvcc: duplicate watch ID provided on the WatchStream");
  }
  const auto from = next.wanted.from.value_or(now + 1);
  next.wanted.from = from;
  next.created = now;
  next.complete = from - 1;
  auto response = response_for(next.id, now);
  response.set_created(true);
  send(response);
  auto& one = watches_.emplace(next.id, std::move(next)).first->second;
  context().watchers.Increment();
  if (one.is_before_all)
    end_compacted(one.id, history.compacted_by_client, {});
  else if (one.from_empty_store && history.compacted_by_client)
    end_compacted(one.id, std::min(history.changes_kept_after + 1, now), {});
  else
    follow_if_possible(one, history);
  request_done();
}

void watch_stream::follow(watch& one) {
  const auto begun =
      front().watch({one.wanted, call().metadata().from, notify_interval, true},
                    {watch_outcome::ok, one.complete, {}, {}}, std::make_shared<sink>(*this, one));
  if (begun) {
    one.feed = begun->id;
    resume(one);
  } else {
    auto response = response_for(one.id, one.created);
    response.set_canceled(true);
    response.set_cancel_reason("this node has " + std::to_string(watch_streams::streams_max) + " watches");
    end(one.id, response);
  }
}

void watch_stream::cancel(std::int64_t id) {
  if (!watches_.contains(id)) return;
  auto response = response_for(id, announced_);
  response.set_canceled(true);
  end(id, response);
}

void watch_stream::on_update(watch& one, watch_update&& update) {
  if (progress_ && update.until > *progress_) return hold_back(one, std::move(update));
  one.complete = std::max(one.complete, update.until);
  if (update.changes && !update.changes->empty()) {
    one.filtered_since.reset();
    send_events(one, std::move(update.changes));
  } else if (one.notify && (!update.changes || one.only_filtered_lately()) && !one.is_ahead_of(announced_)) {
    one.filtered_since.reset();
    send(response_for(one.id, one.complete));
  }
  resume(one);
}

bool watch_stream::watch::only_filtered_lately() {
  const auto now = frontend::clock::now();
  if (!filtered_since) filtered_since = now;
  return now - *filtered_since >= notify_interval;
}

void watch_stream::resume(watch& one) {
  one.stalled = call().congested();
  if (one.stalled)
    stalled_.push_back(one.id);
  else
    front().resume_watch(one.feed);
}

void watch_stream::send_events(const watch& one, shared_bytes events) {
  if (events->empty()) return; // all are filtered out
  auto response = response_for(one.id, one.complete);
  const auto bytes_max = context().options.request_bytes_max;
  if (!one.fragment || events->size() <= bytes_max) return send(response, std::move(events));
  auto parts = fragment_events(*events, bytes_max);
  for (auto& part : parts) {
    response.set_fragment(&part != &parts.back());
    send(response, front().budget()->share(std::move(part)));
  }
}

void watch_stream::on_end(watch& one, const answer_body& why) {
  if (const auto* gone = std::get_if<watch_result>(&why))
    return gone->detail.empty() ? check_history(one)
                                : end_compacted(one.id, gone->revision + 1, gone->detail);
  const auto& refused = std::get<refusal>(why);
  // With an expired token the client opens a new stream, for which it logs in again.
  if (refused.kind != refusal_kind::forbidden)
    return call().finish(stream_end_of(refused, call().metadata()));
  auto response = response_for(one.id, announced_);
  response.set_canceled(true);
  response.set_cancel_reason(reason_of(errors::denied));
  end(one.id, response);
}

void watch_stream::end(std::int64_t id, const pb::WatchResponse& last) {
  stop_feeding(watches_.extract(id).mapped());
  send(last);
  go_on();
}

pb::WatchResponse watch_stream::response_for(std::int64_t id, revision_t revision) {
  announced_ = std::max(announced_, revision);
  pb::WatchResponse response;
  fill_header(*response.mutable_header(), revision);
  response.set_watch_id(id);
  return response;
}

method_row watch_method() {
  return row<watch_stream, pb::WatchResponse>({"/etcdserverpb.Watch/Watch", true, true, true}, "watch");
}

} // namespace troupe::net::etcd
