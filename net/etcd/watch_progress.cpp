// A progress response names one revision for all watches of a stream. Clients resume after it, so every event
// up to it must have been sent, and no later one.

#include "net/etcd/watch_stream.hpp"

namespace troupe::net::etcd {

namespace {

/// Between two looks at a watch that is catching up.
constexpr std::chrono::milliseconds progress_poll{2};

} // namespace

request watch_stream::peek_of(const watch& one) const {
  auto wanted = one.wanted;
  wanted.from = one.complete + 1;
  wanted.wait = false;
  auto asked = request_of(std::move(wanted));
  asked.local.without_leader = true;
  return asked;
}

// Clients ask again if they get no answer, so whatever goes wrong ends in silence.
void watch_stream::begin_progress() {
  if (watches_.empty()) return request_done();
  auto newest = history_request(watches_.begin()->second.wanted, {}, consistency::linearizable);
  read_newest(std::move(newest), [this](const answer_body& body) {
    const auto* now = std::get_if<query_result>(&body);
    if (!now) return request_done();
    const auto revision = std::max(now->revision, announced_);
    const auto is_ahead = [&](const auto& entry) { return entry.second.is_ahead_of(revision); };
    if (std::ranges::any_of(watches_, is_ahead)) return request_done();
    progress_ = revision;
    confirm_progress(INT64_MIN);
  });
}

void watch_stream::confirm_progress(std::int64_t from_id) {
  const auto behind = std::find_if(watches_.lower_bound(from_id), watches_.end(),
                                   [this](const auto& entry) { return entry.second.complete < *progress_; });
  if (behind == watches_.end()) {
    if (!watches_.empty()) send(response_for(no_watch, *progress_));
    return end_progress();
  }
  const auto& one = behind->second;
  // A client that reads slowly may have to cancel the watch, and so cannot wait for it.
  if (one.stalled || one.reading != 0) return end_progress();
  submit(peek_of(one), [this, id = one.id](const answer_body& body) {
    const auto* seen = std::get_if<watch_result>(&body);
    if (!seen || seen->code != watch_outcome::ok) return end_progress();
    const bool quiet = !seen->events || seen->events->empty();
    const auto quiet_until = quiet ? seen->revision : seen->events->front().revision - 1;
    if (const auto found = watches_.find(id); found != watches_.end()) {
      auto& complete = found->second.complete;
      complete = std::max(complete, std::min(quiet_until, *progress_));
      if (complete < *progress_) return confirm_progress_soon(id);
    }
    confirm_progress(id);
  });
}

void watch_stream::confirm_progress_soon(std::int64_t from_id) {
  progress_timer_ = front().after(progress_poll, [this, from_id] { confirm_progress(from_id); });
}

void watch_stream::hold_back(watch& one, watch_update&& update) {
  one.complete = std::max(one.complete, *progress_);
  if (update.changes) {
    auto [now, later] = split_events(*update.changes, *progress_);
    send_events(one, front().budget()->share(std::move(now)));
    update.changes = front().budget()->share(std::move(later));
  }
  one.held = std::move(update);
}

void watch_stream::end_progress() {
  progress_.reset();
  for (auto& [id, one] : watches_)
    if (auto update = std::exchange(one.held, std::nullopt)) on_update(one, *std::move(update));
  request_done();
}

} // namespace troupe::net::etcd
