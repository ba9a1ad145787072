#include "net/gateway/watch_streams.hpp"

#include "command/answer_size.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net {

void watch_streams::begin(request_token token, std::unique_ptr<const watch_request> wanted,
                          const watch_result& first, http_response&& head, const credentials& from) {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(streams_.size()));
    streams_.emplace_back();
  }
  const auto id = free_.back();
  free_.pop_back();
  auto& one = streams_[id];
  one.now = state::writing;
  one.token = token;
  one.from = from;
  one.until = watched_until(wanted->from, first);
  one.wanted = std::move(wanted);
  one.refused_since = {};
  head.body = text_of(one, first);
  if (!outlet_.begin_stream(token, std::move(head), id)) release(one);
}

void watch_streams::on_stream_taken(std::uint32_t id, clock::time_point now) {
  ask(streams_[id], now);
}

void watch_streams::on_stream_ended(std::uint32_t id) {
  release(streams_[id]);
}

void watch_streams::answered(std::uint64_t request_id, const answer_body& answer, clock::time_point now) {
  const auto id = static_cast<std::size_t>(request_id & (id_bit - 1));
  if (id >= streams_.size()) return;
  auto& one = streams_[id];
  // The client may have gone since, or the stream may have given up on this answer.
  if (one.now != state::asking || one.requests != request_id >> 32) return;
  if (auto* refused = std::get_if<refusal>(&answer)) {
    if (refused->kind != refusal_kind::unauthenticated && refused->kind != refusal_kind::forbidden)
      return pause(one, refused->retry_after_ms, now);
    return end(one, "event: denied\ndata: " + std::string{api::render_refusal(*refused).body.view()} + "\n");
  }
  const auto* result = std::get_if<watch_result>(&answer);
  if (!result || result->code == watch_outcome::bad_filter) return end(one);
  if (result->code == watch_outcome::compacted) return end(one, watch_compacted_text(result->revision));
  write(one, *result, now);
}

void watch_streams::time_passed(clock::time_point now) {
  forget_texts();
  for (auto& one : streams_) {
    if (one.now != state::asking && one.now != state::pausing) continue;
    if (now < one.due) continue;
    if (one.now == state::asking)
      pause(one, 0, now);
    else
      ask(one, now);
  }
}

void watch_streams::ask(stream& one, clock::time_point now) {
  const auto id = static_cast<std::uint64_t>(&one - streams_.data());
  auto next = *one.wanted;
  next.from = revision_t{one.until.value + 1};
  next.wait = true;
  one.now = state::asking;
  one.due = now + silence_max + grace;
  outlet_.ask(std::uint64_t{++one.requests} << 32 | id_bit | id, silence_max.count(), std::move(next),
              one.from);
}

void watch_streams::write(stream& one, const watch_result& result, clock::time_point now) {
  if (!find_text(watch_view{*one.wanted}, result) && !outlet_.can_hold(estimate_size(result).content))
    return pause(one, 1'000, now);
  one.refused_since = {};
  one.until = std::max(one.until, result.revision);
  one.now = state::writing;
  outlet_.stream(one.token, text_of(one, result));
}

void watch_streams::pause(stream& one, std::uint32_t retry_after_ms, clock::time_point now) {
  if (one.refused_since == clock::time_point{}) one.refused_since = now;
  if (now - one.refused_since >= patience) return end(one);
  one.now = state::pausing;
  one.due = now + std::chrono::milliseconds{retry_after_ms};
}

void watch_streams::end(stream& one, http_body&& last) {
  const auto token = one.token;
  release(one);
  outlet_.end_stream(token, std::move(last));
}

void watch_streams::release(stream& one) {
  one.now = state::unused;
  one.wanted.reset();
  free_.push_back(static_cast<std::uint32_t>(&one - streams_.data()));
}

const http_body* watch_streams::find_text(const watch_view& view, const watch_result& result) const {
  const auto same = [&](auto& known) { return known.events == result.events && known.view == view; };
  const auto found = std::ranges::find_if(texts_, same);
  return found == texts_.end() ? nullptr : &found->text;
}

/// The events, or a mark of progress if there are none.
http_body watch_streams::text_of(const stream& one, const watch_result& result) {
  if (!result.events || result.events->empty()) return watch_mark_text(one.until);
  events_sent_ += result.events->size();
  const watch_view view{*one.wanted};
  if (const auto* known = find_text(view, result)) return *known;
  if (texts_.size() >= texts_max || text_bytes_ >= text_bytes_max) forget_texts();
  auto text = outlet_.share(watch_events_text(view, *result.events));
  text_bytes_ += text.size();
  texts_.push_back({result.events, view, text});
  return text;
}

void watch_streams::forget_texts() {
  texts_.clear();
  text_bytes_ = 0;
}

} // namespace troupe::net
