#include "actors/watch/watch_hub_actor.hpp"

#include "actors/messages/ticker_messages.hpp"
#include "actors/unreadable_value.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/state/permissions.hpp"

#include <utility>

namespace troupe {

namespace {

/// The storage actor keeps old versions for watchers only while it is asked to.
constexpr std::int64_t keep_period_ms = 1'000;

void finish_turn(watch_hub_pointer self);

/// Ends the watches that a newer table does not allow.
void follow_access(watch_hub_state& s, const storage::access_table& table) {
  if (table.version() <= s.access.version()) return;
  s.access = table;
  s.table->remove_if([&](const watch_selection& what, const waiting_watch& w) {
    const auto why = authorize_range(table, w.caller, what.start, what.end);
    if (why) s.answers.refuse(w.sink, w.id, *why);
    return why.has_value();
  });
}

void pull_new(watch_hub_pointer self, revision_t after) {
  auto& s = self->state;
  s.pulls_new = after;
  s.pulls_keys = s.table->new_keys_wanted();
  const auto pull = ++s.last_pull;
  self->request(s.storage, caf::infinite,
                events_request{after, true, s.options.pull_bytes, s.pulls_keys, s.options.kind})
      .then([=](const storage::event_batch& batch) {
        auto& state = self->state;
        // After a pause of all watches, or for other keys, another request has taken its place.
        if (state.last_pull != pull) return;
        state.pulls_new.reset();
        follow_access(state, batch.access);
        state.table->use(batch.collections);
        if (state.table->new_events_wanted() == after) state.table->new_events(batch);
        finish_turn(self);
      });
}

void pull_past(watch_hub_pointer self, revision_t after) {
  auto& s = self->state;
  s.pulls_past = after;
  const auto keys = std::make_shared<const key_ranges>(s.table->past_keys_wanted());
  self->request(s.storage, caf::infinite,
                events_request{after, false, s.options.pull_bytes, keys, s.options.kind})
      .then([=](const storage::event_batch& batch) {
        self->state.pulls_past.reset();
        follow_access(self->state, batch.access);
        self->state.table->use(batch.collections);
        self->state.table->past_events(after, *keys, batch);
        finish_turn(self);
      });
}

void keep_events_for_later(watch_hub_pointer self) {
  self->send(self->state.storage,
             keep_events{self->state.table->new_events_wanted(), self->state.options.kind});
}

/// Without watches the hub gets few ticks, because each wakes its thread.
void ask_for_tick(watch_hub_pointer self) {
  auto& s = self->state;
  if (s.table->size() == 0 && s.starting.empty()) return;
  if (const auto ticker = caf::actor_cast<caf::actor>(std::exchange(s.ticker, {})))
    caf::anon_send(ticker, tick_soon{self->address()});
}

/// Sends the answers, and asks for the events that the table needs.
void finish_turn(watch_hub_pointer self) {
  auto& s = self->state;
  s.answers.flush(static_cast<watch_hub_actor::base*>(self));
  const bool other_keys = s.pulls_keys != s.table->new_keys_wanted();
  if (auto after = s.table->new_events_wanted(); after && (s.pulls_new != after || other_keys)) {
    if (!s.pulls_new) keep_events_for_later(self);
    pull_new(self, *after);
  }
  if (auto after = s.table->past_events_wanted(); after && !s.pulls_past) pull_past(self, *after);
  if (s.table->catches_up() && !std::exchange(s.catch_up_sent, true)) self->send(self, catch_up_watch{});
  ask_for_tick(self);
}

void add(watch_hub_state& s, const routed_watch& w) {
  if (auto why = authorize_range(s.access, w.caller, w.request.start, w.request.end))
    s.answers.refuse(w.sink, w.id, *std::move(why));
  else if (!s.table->add(w, s.access.rights_of(w.caller)->party()))
    s.answers.refuse(w.sink, w.id, overloaded());
}

/// A watch that names no revision begins with the one after the newest at this log index.
void start_when_reached(watch_hub_pointer self, index_t index) {
  self->request(self->state.storage, caf::infinite,
                position_request{deliberately(bug::watch_from_own_revision) ? index_t{} : index,
                                 self->state.options.kind})
      .then([=](const position& now) {
        while (auto next = self->state.starting.extract(index)) {
          if (auto& from = next.mapped().request.from; !from) from = now.revision + 1;
          add(self->state, next.mapped());
        }
        finish_turn(self);
      });
}

void start_later(watch_hub_pointer self, index_t index, routed_watch&& w) {
  auto& s = self->state;
  if (s.starting.size() >= s.options.limits.watches_max) return s.answers.refuse(w.sink, w.id, overloaded());
  if (!s.starting.contains(index)) start_when_reached(self, index);
  s.starting.emplace(index, std::move(w));
}

void refuse_cut_off(watch_hub_state& s, const refusal& why) {
  const auto ends = [&](const auto& w) {
    if (w.without_leader && why.kind == refusal_kind::no_leader) return false;
    s.answers.refuse(w.sink, w.id, why);
    return true;
  };
  s.table->remove_if([&](const watch_selection&, const waiting_watch& w) { return ends(w); });
  erase_values_if(s.starting, [&](const auto& entry) { return ends(entry.second); });
}

void accept(watch_hub_pointer self, watch_batch& batch) {
  auto& s = self->state;
  follow_access(s, batch.access);
  s.table->use(batch.collections);
  if (batch.cut_off) refuse_cut_off(s, *batch.cut_off);
  // A watch that does not wait is told the table's revision, which writes of other keys leave behind.
  const bool lags = s.table->new_keys_wanted() != nullptr;
  for (auto& w : batch.watches) {
    if (!w.request.from)
      start_later(self, batch.index, std::move(w));
    else if (!w.request.wait && lags)
      start_later(self, index_t{}, std::move(w));
    else
      add(s, w);
  }
  finish_turn(self);
}

void time_passed(watch_hub_pointer self, std::int64_t now_ms) {
  auto& s = self->state;
  s.ticker = caf::actor_cast<caf::actor_addr>(self->current_sender());
  s.table->limit_recent(s.options.memory->cache_room(s.options.limits.recent_bytes_max));
  s.table->time_passed(now_ms);
  erase_values_if(s.starting, [&](auto& entry) {
    auto& w = entry.second;
    if (!w.due.passed(now_ms)) return false;
    if (w.request.from)
      add(s, w); // an older revision is a right answer too
    else
      s.answers.refuse(w.sink, w.id,
                       {refusal_kind::timed_out, 0, "this node has not applied the newest writes"});
    return true;
  });
  if (now_ms >= s.next_keep_ms && s.table->new_events_wanted()) {
    s.next_keep_ms = now_ms + keep_period_ms;
    keep_events_for_later(self);
  }
  finish_turn(self);
}

} // namespace

watch_hub_actor::behavior_type watch_hub_behavior(watch_hub_pointer self, watch_hub_options options,
                                                  storage_actor storage) {
  auto& s = self->state;
  s.storage = std::move(storage);
  s.options = std::move(options);
  stop_at_unreadable_value(*self, s.options.supervisor);
  s.table.emplace(s.options.limits, s.options.filters, [self](const waiting_watch& w, watch_result result) {
    self->state.answers.add(w.sink, answer{w.id, std::move(result)});
  });
  return {
      [=](watch_batch& batch) { accept(self, batch); },
      [=](catch_up_watch) {
        self->state.catch_up_sent = false;
        self->state.table->catch_up();
        finish_turn(self);
      },
      [=](const tick& t) { time_passed(self, t.steady_ms); },
  };
}

} // namespace troupe
