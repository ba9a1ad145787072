#include "net/frontend/watch_streams.hpp"

#include "net/frontend/lost_answer.hpp"
#include "net/secrets/secrets.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net {

std::optional<begun_watch> watch_streams::begin(watch_call&& call, const watch_result& first,
                                                std::shared_ptr<watch_sink> sink, party_id party) {
  while (shares_.weight() >= streams_max) {
    const auto victim = shares_.victim_for(party);
    if (!victim) return std::nullopt;
    displace(*victim);
  }
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(streams_.size()));
    streams_.emplace_back();
  }
  auto& one = streams_[free_.back()];
  free_.pop_back();
  one.now = state::writing;
  ++one.generation;
  shares_.add(party, id_of(one));
  // The first update is wanted at once, so large events are left to the second.
  const bool is_large = call.wanted.from && size_of(first).total() >= large_answer_bytes;
  const auto shown = is_large ? watch_result{} : first;
  one.until = watched_until(call.wanted.from, shown);
  one.call = std::move(call);
  one.sink = std::move(sink);
  one.refused_since = {};
  return begun_watch{id_of(one), update_of(one, shown)};
}

watch_streams::stream* watch_streams::find(watch_id id) {
  const auto slot = id & UINT32_MAX;
  if (slot >= streams_.size()) return nullptr;
  auto& one = streams_[slot];
  return one.now != state::unused && id_of(one) == id ? &one : nullptr;
}

void watch_streams::displace(watch_id id) {
  if (auto* one = find(id)) end(*one, too_many_watches());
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

answer_size watch_streams::size_of(const watch_result& result) {
  if (!result.events) return {};
  if (measured_.lock() != result.events) {
    measured_ = result.events;
    measured_size_ = estimate_size(result);
  }
  return measured_size_;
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
  for (auto& job : renderings_)
    job.text.form = UINT32_MAX; // If the loop ends now, so does the job, and no later stream may wait for it.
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
  const auto size = find_rendered(*one.sink, result) ? answer_size{} : size_of(result);
  const auto is_begun = [&](const rendering& job) { return job.text.fits(*one.sink, result); };
  const auto begun = std::ranges::find_if(renderings_, is_begun);
  if (begun == renderings_.end() && !budget_.memory.can_hold(size.content))
    return pause(one,
                 {refusal_kind::overloaded, 1'000, "too many responses of this node are waiting to be read"},
                 loop_.now());
  one.refused_since = {};
  one.until = std::max(one.until, result.revision);
  if (size.total() >= large_answer_bytes) {
    one.now = state::rendering;
    return begun != renderings_.end() ? begun->waiting.push_back(id_of(one)) : render_aside(one, result);
  }
  one.now = state::writing;
  const auto sink = one.sink; // it may cancel the watch
  sink->on_update(id_of(one), update_of(one, result));
}

void watch_streams::render_aside(stream& one, const watch_result& result) {
  const auto& sink = *one.sink;
  const auto job = renderings_.insert(renderings_.end(),
                                      {{result.events, typeid(sink), sink.form(), nullptr}, {id_of(one)}});
  const auto text = std::make_shared<std::string>();
  aside_([text, sink = one.sink, events = result.events] { *text = sink->render(*events); },
         [this, job, text, charge = budget_.charge(size_of(result).content)] {
           end_rendering(job, std::move(*text));
         });
}

void watch_streams::end_rendering(std::list<rendering>::iterator job, std::string&& text) {
  auto ended = std::move(*job);
  renderings_.erase(job);
  ended.text.bytes = budget_.share(std::move(text));
  remember(ended.text);
  const auto bytes = ended.text.bytes;
  for (const auto id : ended.waiting) {
    auto step = [this, id, bytes, revisions = ended.text.events->size()] {
      auto* one = find(id);
      if (one == nullptr) return;
      one->now = state::writing;
      const auto sink = one->sink; // it may cancel the watch
      sink->on_update(id, {one->until, bytes, revisions});
    };
    budget_.turns.admits(bytes->size()) ? step() : budget_.turns.defer(bytes->size(), std::move(step));
  }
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
  shares_.remove(id_of(one));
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
    bytes = budget_.share(sink.render(*result.events));
    remember({result.events, typeid(sink), sink.form(), bytes});
  }
  return {one.until, std::move(bytes), result.events->size()};
}

shared_bytes watch_streams::find_rendered(const watch_sink& sink, const watch_result& result) const {
  const auto found = std::ranges::find_if(rendered_, [&](const auto& one) { return one.fits(sink, result); });
  return found == rendered_.end() ? nullptr : found->bytes;
}

void watch_streams::remember(const rendered& text) {
  if (rendered_.size() >= rendered_max || rendered_bytes_ >= rendered_bytes_max) forget_rendered();
  rendered_bytes_ += text.bytes->size();
  rendered_.push_back(text);
}

void watch_streams::forget_rendered() {
  rendered_.clear();
  rendered_bytes_ = 0;
}

} // namespace troupe::net
