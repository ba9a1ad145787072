// A watch whose next revision is compacted. troupe compacts by itself, and a client that has been told
// nothing for minutes resumes from far back. So the watch goes on if it can be shown to have missed nothing.

#include "net/etcd/watch_stream.hpp"

namespace troupe::net::etcd {

request watch_stream::history_request(const watch_request& wanted, revision_t from, consistency mode) const {
  auto asked = request_of(read_request{count_query(wanted.start, wanted.end), mode});
  asked.local.resumes_from = from;
  return asked;
}

template <class Result, class Then>
void watch_stream::read_for(watch& one, request&& asked, Then then) {
  const auto id = one.id;
  const auto reading = front().submit(std::move(asked), {}, [this, &one, then](answer_body& body) {
    one.reading = 0;
    if (auto* read = std::get_if<Result>(&body)) return then(one, *read);
    on_end(one, body);
  });
  if (front().is_open(reading)) watches_.at(id).reading = reading;
}

void watch_stream::check_history(watch& one) {
  read_for<query_result>(
      one, history_request(one.wanted, one.complete + 1, consistency::stale),
      [this](watch& same, const query_result& history) { follow_if_possible(same, history); });
}

void watch_stream::follow_if_possible(watch& one, const query_result& history) {
  const auto from = one.complete + 1;
  const auto oldest = history.changes_kept_after;
  if (from > history.compacted || (from > oldest && !one.wanted.previous)) return follow(one);
  if (from > oldest) return send_without_previous(one, from);
  const auto first_kept = std::max(from + 1, std::min(oldest + 1, history.revision));
  const auto& writes = history.compacted_writes;
  const bool quiet_after_first = from >= history.compacted_by_client && writes &&
                                 writes->last_deletion < from && writes->last_put <= from;
  if (quiet_after_first && writes->last_put < from) {
    one.complete = oldest;
    return follow(one);
  }
  // Clients also watch from the revision that they have read. As in etcd, its puts are still there.
  if (one.wanted.previous || !quiet_after_first) return end_compacted(one.id, first_kept, {});
  range_query written{one.wanted.start, one.wanted.end, UINT32_MAX, UINT32_MAX, false, false, oldest};
  written.filter.min_mod = from;
  read_for<query_result>(
      one, request_of(read_request{std::move(written), consistency::stale}),
      [this, from, first_kept](watch& same, query_result& read) {
        if (read.code == query_outcome::compacted) return check_history(same);
        if (read.code != query_outcome::ok || read.more) return end_compacted(same.id, first_kept, {});
        revision_events first{from, {}};
        for (auto& item : read.items)
          first.changes.push_back({key_event::kind::put, key_event::match::none, std::move(item), {}});
        same.complete = read.revision;
        send_events(same, front().budget()->share(encode_events({std::move(first)}, same.kinds)));
        follow(same);
      });
}

void watch_stream::send_without_previous(watch& one, revision_t at) {
  auto asked = peek_of(one);
  std::get<watch_request>(asked.body).previous = false;
  read_for<watch_result>(one, std::move(asked), [this, at](watch& same, const watch_result& seen) {
    if (seen.code != watch_outcome::ok) return on_end(same, seen);
    if (seen.revision < at) return check_history(same); // it was not found in time
    same.complete = at;
    if (seen.events && !seen.events->empty() && seen.events->front().revision == at)
      send_events(same, front().budget()->share(encode_events({seen.events->front()}, same.kinds)));
    follow(same);
  });
}

void watch_stream::end_compacted(std::int64_t id, revision_t first_kept, const std::string& reason) {
  auto response = response_for(id, announced_);
  response.mutable_header()->clear_revision();
  response.set_canceled(true);
  response.set_compact_revision(to_etcd(first_kept));
  response.set_cancel_reason(reason);
  end(id, response);
}

} // namespace troupe::net::etcd
