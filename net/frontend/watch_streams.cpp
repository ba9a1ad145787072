#include "net/frontend/watch_streams.hpp"

#include "command/answer_size.hpp"
#include "net/frontend/lost_answer.hpp"
#include "net/secrets/secrets.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net {

std::optional<begun_watch> watch_streams::begin(watch_call&& call, const watch_result& first,
                                                std::shared_ptr<watch_sink> sink) {
  if (free_.empty()) {
    if (streams_.size() == streams_max) return std::nullopt;
    free_.push_back(static_cast<std::uint32_t>(streams_.size()));
    streams_.emplace_back();
  }
  auto& one = streams_[free_.back()];
  free_.pop_back();
  one.now = state::writing;
  ++one.generation;
  one.until = watched_until(call.wanted.from, first);
  one.call = std::move(call);
  one.sink = std::move(sink);
  one.refused_since = {};
  return begun_watch{id_of(one), update_of(one, first)};
}

watch_streams::stream* watch_streams::find(watch_id id) {
  const auto slot = id & UINT32_MAX;
  if (slot >= streams_.size()) return nullptr;
  auto& one = streams_[slot];
  return one.now != state::unused && id_of(one) == id ? &one : nullptr;
}

void watch_streams::resume(watch_id id) {
  if (auto* one = find(id); one && one->now == state::writing) ask(*one, loop_.now());
}

void watch_streams::cancel(watch_id id) {
  if (auto* one = find(id)) release(*one);
}

void watch_streams::answered(const answer& got) {
  const auto slot = got.id & (id_bit - 1);
  if (slot >= streams_.size()) return;
  auto& one = streams_[slot];
  // The client may have gone since, or the stream may have given up on this answer.
  if (one.now != state::asking || one.requests != got.id >> 32) return;
  const auto* refused = std::get_if<refusal>(&got.body);
  if (refused && refused->kind != refusal_kind::unauthenticated && refused->kind != refusal_kind::forbidden)
    return pause(one, *refused, loop_.now());
  const auto* result = std::get_if<watch_result>(&got.body);
  if (!result || result->code != watch_outcome::ok) return end(one, got.body);
  write(one, got.body);
}

void watch_streams::time_passed(clock::time_point now) {
  forget_rendered();
  // By index, because sinks may add streams. Those are not due.
  for (std::size_t slot = 0, count = streams_.size(); slot < count; ++slot) {
    auto& one = streams_[slot];
    if (now < one.due) continue;
    if (one.now == state::pausing) {
      ask(one, now);
    } else if (one.now == state::asking) {
      auto lost = lost_answer(false, false);
      lost.retry_after_ms = 0;
      pause(one, lost, now);
    }
  }
}

void watch_streams::end_all() {
  for (std::size_t slot = 0, count = streams_.size(); slot < count; ++slot)
    if (streams_[slot].now != state::unused) end(streams_[slot], lost_answer(false, true));
  forget_rendered();
}

void watch_streams::ask(stream& one, clock::time_point now) {
  auto next = one.call.wanted;
  next.from = revision_t{one.until.value + 1};
  next.wait = true;
  one.now = state::asking;
  one.due = now + one.call.silence_max + answer_grace;
  one.call.from.unix_ms = unix_now_ms(); // the token may have expired since
  loop_.send({std::uint64_t{++one.requests} << 32 | id_bit | slot_of(one),
              static_cast<std::uint32_t>(one.call.silence_max.count()),
              std::move(next),
              one.call.from,
              {.without_leader = one.call.without_leader}});
}

void watch_streams::write(stream& one, const answer_body& body) {
  const auto& result = std::get<watch_result>(body);
  if (!find_rendered(*one.sink, result) && !budget_.memory.can_hold(estimate_size(body).content))
    return pause(one,
                 {refusal_kind::overloaded, 1'000, "too many responses of this node are waiting to be read"},
                 loop_.now());
  one.refused_since = {};
  one.until = std::max(one.until, result.revision);
  one.now = state::writing;
  const auto sink = one.sink; // it may cancel the watch
  sink->on_update(id_of(one), update_of(one, result));
}

void watch_streams::pause(stream& one, const refusal& why, clock::time_point now) {
  if (one.refused_since == clock::time_point{}) one.refused_since = now;
  if (now - one.refused_since >= patience) return end(one, why);
  one.now = state::pausing;
  one.due = now + std::chrono::milliseconds{why.retry_after_ms};
}

void watch_streams::end(stream& one, const answer_body& why) {
  const auto sink = std::move(one.sink);
  const auto id = id_of(one);
  release(one);
  sink->on_end(id, why);
}

void watch_streams::release(stream& one) {
  one.now = state::unused;
  // Assignment would keep the memory of long keys.
  const auto call = std::move(one.call);
  const auto sink = std::move(one.sink);
  free_.push_back(slot_of(one));
}

watch_update watch_streams::update_of(const stream& one, const watch_result& result) {
  if (!result.events || result.events->empty()) return {one.until};
  const auto& sink = *one.sink;
  auto bytes = find_rendered(sink, result);
  if (!bytes) {
    if (rendered_.size() >= rendered_max || rendered_bytes_ >= rendered_bytes_max) forget_rendered();
    bytes = budget_.share(sink.render(*result.events));
    rendered_bytes_ += bytes->size();
    rendered_.push_back({result.events, typeid(sink), sink.form(), bytes});
  }
  return {one.until, std::move(bytes), result.events->size()};
}

shared_bytes watch_streams::find_rendered(const watch_sink& sink, const watch_result& result) const {
  const auto found = std::ranges::find_if(rendered_, [&](const rendered& known) {
    return known.events == result.events && known.sink_class == typeid(sink) && known.form == sink.form();
  });
  return found == rendered_.end() ? nullptr : found->bytes;
}

void watch_streams::forget_rendered() {
  rendered_.clear();
  rendered_bytes_ = 0;
}

} // namespace troupe::net
