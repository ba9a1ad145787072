#include "actors/storage/storage_actor.hpp"

#include "actors/audit.hpp"
#include "actors/messages/raft_messages.hpp"
#include "actors/storage/lease_queries.hpp"
#include "actors/unreadable_value.hpp"
#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/state/permissions.hpp"
#include "storage/state/result_values.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

using storage::change_batch;

std::optional<revision_t> revision_asked(const query& q) {
  return std::visit([](auto& what) { return what.at; }, q);
}

void deny(storage_state& s, const routed_query& q, refusal why) {
  s.denials.add(s.machine->access(), q.caller, why);
  s.answers.refuse(q.sink, q.id, std::move(why));
}

void pass_to_reader(storage_pointer self, const routed_query& q, answer found) {
  auto& s = self->state;
  const auto& reader = *std::ranges::min_element(s.options.readers, {}, &value_reader::waiting);
  if (reader.waiting() > value_reader::waiting_max) return s.answers.refuse(q.sink, q.id, overloaded());
  self->send(reader.actor, cold_read{q.sink, std::move(found), reader.ticket});
}

void answer_transaction(storage_pointer self, const routed_query& q) {
  auto& s = self->state;
  const auto& access = s.machine->access();
  if (auto why = authorize(access, q.caller, *q.read_only)) return deny(s, q, *std::move(why));
  auto found = s.machine->read(*q.read_only, *access.rights_of(q.caller));
  bool is_loaded = true;
  if (auto* values = s.options.values.get())
    storage::for_each_value(found,
                            [&](blob& value) { is_loaded = is_loaded && values->load_if_cached(value); });
  if (is_loaded) return s.answers.add(q.sink, answer{q.id, std::move(found)});
  pass_to_reader(self, q, answer{q.id, std::move(found)});
}

void answer_with_values(storage_pointer self, const routed_query& q, query_result&& found) {
  auto& s = self->state;
  auto* values = s.options.values.get();
  if (!values || all_values(found, [values](blob& value) { return values->load_if_cached(value); }))
    return s.answers.add(q.sink, answer{q.id, std::move(found)});
  pass_to_reader(self, q, answer{q.id, std::move(found)});
}

void answer_leases(storage_pointer self, const routed_query& q) {
  auto& s = self->state;
  auto found = run_lease_query(*s.machine, q, s.log_time_ms);
  if (auto* why = std::get_if<refusal>(&found)) return deny(s, q, std::move(*why));
  if (auto* result = std::get_if<query_result>(&found))
    return s.answers.add(q.sink, answer{q.id, std::move(*result)});
  const auto left_ms =
      static_cast<std::uint32_t>(std::max<std::int64_t>(q.due.end_ms(s.now_ms) - s.now_ms, 1));
  request again{q.id, left_ms, std::get<renew_leases_request>(std::move(found)), {member_caller}};
  self->send(caf::actor_cast<raft_actor>(s.raft), request_batch{{std::move(again)}}, q.sink);
}

void go_on_counting(storage_pointer self) {
  auto& s = self->state;
  if (!s.counts.empty() && !std::exchange(s.count_step_sent, true)) self->send(self, count_step{});
}

/// A read that is counted in steps comes here again with its total, so its permission is checked again.
void answer_read(storage_pointer self, routed_query q, std::optional<std::uint64_t> counted = {}) try {
  if (q.read_only) return answer_transaction(self, q);
  auto& s = self->state;
  const auto& access = s.machine->access();
  if (auto why = authorize(access, q.caller, q.request)) return deny(s, q, *std::move(why));
  if (std::holds_alternative<lease_query>(q.request) || std::holds_alternative<lease_keys_query>(q.request))
    return answer_leases(self, q);
  if (auto count = counted ? std::nullopt : s.machine->begin_count(q.request)) {
    s.counts.add(std::move(q), *std::move(count));
    return go_on_counting(self);
  }
  const auto* held = q.local.pages_of ? s.pages.find(q.local.pages_of) : nullptr;
  auto result = held ? held->run(q.request) : s.machine->run(q.request, s.log_time_ms, {}, counted);
  if (q.local.pages_of) s.pages.page_read(q.local.pages_of, *s.machine, result);
  if (const auto* range = std::get_if<range_query>(&q.request);
      range && q.local.resumes_from && q.local.resumes_from <= result.changes_kept_after)
    result.compacted_writes = s.machine->compacted_writes(range->start, range->end);
  if (result.code == query_outcome::future && q.wait_for_revision) {
    auto revision = *revision_asked(q.request);
    s.waiting.until_revision(revision, std::move(q));
    return;
  }
  answer_with_values(self, q, std::move(result));
} catch (const unreadable_value& why) {
  self->state.answers.refuse(q.sink, q.id, refusal_for(why));
}

void answer_ready_reads(storage_pointer self) {
  auto& s = self->state;
  for (auto& q : s.waiting.ready(s.machine->applied(), s.machine->revision()))
    answer_read(self, std::move(q));
}

void advance_counts(storage_pointer self) {
  auto& s = self->state;
  s.count_step_sent = false;
  if (auto ended = s.counts.step(*s.machine, s.options.count_work))
    answer_read(self, std::move(ended->read), ended->total);
  s.answers.flush(static_cast<storage_actor::base*>(self));
  go_on_counting(self);
}

change_batch changes_now(const storage_state& s, const changes_request& what) {
  auto batch = s.machine->changes_after(what.after, what.bytes_max);
  if (what.scan) batch.scanned = s.machine->scan(*what.scan, what.bytes_max);
  return batch;
}
bool has_changes(const storage_state& s, const changes_request& what) {
  return s.machine->applied() != what.after || s.machine->embedding().id != what.model;
}

pending_values pending_now(const storage_state& s, const pending_request& what) {
  pending_values now{s.machine->embedding(), s.machine->revision(),
                     s.machine->pending_after(what.after, what.key, what.bytes_max, what.alias),
                     s.machine->level(), s.machine->collections()};
  for (const auto& key : what.overwritten)
    now.former.emplace_back(s.machine->current(key)).load();
  return now;
}
bool has_pending(const storage_state& s, const pending_request& what) {
  const auto id = s.machine->embedding().id;
  return s.machine->has_pending_vectors(what.alias) ||
         what.model != (what.alias.empty() ? id : storage::embedded_by(id, s.machine->collections()));
}

/// Answers the waiting requests of the indexer and the embedder if there is something new.
void answer_followers(storage_pointer self) {
  auto& s = self->state;
  if (s.changes && has_changes(s, s.changes->what)) {
    s.changes->promise.deliver(changes_now(s, s.changes->what));
    s.changes.reset();
  }
  for (auto next = s.pending.begin(); next != s.pending.end();) {
    auto& [promise, what] = next->second;
    const bool is_due = has_pending(s, what);
    if (is_due) promise.deliver(pending_now(s, what));
    next = is_due ? s.pending.erase(next) : std::next(next);
  }
}

caf::typed_response_promise<change_batch> ask_changes(storage_pointer self, const changes_request& what) {
  auto& s = self->state;
  auto promise = self->make_response_promise<change_batch>();
  if (!what.wait || has_changes(s, what)) {
    promise.deliver(changes_now(s, what));
    return promise;
  }
  if (s.changes) s.changes->promise.deliver(changes_now(s, s.changes->what));
  s.changes = storage_state::waiting_changes{promise, what};
  return promise;
}

caf::typed_response_promise<pending_values> ask_pending(storage_pointer self, const pending_request& what) {
  auto& s = self->state;
  auto promise = self->make_response_promise<pending_values>();
  if (!what.wait || has_pending(s, what)) {
    promise.deliver(pending_now(s, what));
    return promise;
  }
  if (auto former = s.pending.extract(what.alias))
    former.mapped().promise.deliver(pending_now(s, former.mapped().what));
  s.pending.emplace(what.alias, storage_state::waiting_pending{promise, what});
  return promise;
}

/// The walk for watchers takes many turns, so that writes and reads go on.
void go_on_preparing(storage_pointer self) {
  auto& s = self->state;
  if (s.events.prepares() && !std::exchange(s.prepare_sent, true)) self->send(self, prepare_events{});
}

void go_on_hashing(storage_pointer self) {
  auto& s = self->state;
  if (auto done = s.hashes.take_result()) self->send(caf::actor_cast<raft_actor>(s.raft), *std::move(done));
  s.answers.flush(static_cast<storage_actor::base*>(self));
  if (s.hashes.has_work() && !std::exchange(s.hash_step_sent, true)) self->send(self, hash_step{});
}

void stop_at(storage_pointer self, const entry& e) {
  self->state.stopped = true;
  self->send(self->state.options.supervisor,
             fatal_failure{exit_code::refused, "entry " + std::to_string(e.index.value) +
                                                   " of the log was written by a later version of trouped; "
                                                   "nothing from it on was applied. Install that version"});
}

/// For bug::apply_differently. No client can see the difference.
entry as_applied_by_its_node(const storage_state& s, entry e) {
  if (e.from.incarnation == s.options.incarnation && e.index.value % 64 == 0) e.from = {};
  return e;
}

void apply(storage_pointer self, const apply_batch& batch) {
  auto& s = self->state;
  if (s.stopped) return;
  applied_notice notice;
  for (auto& e : batch.entries) {
    // A snapshot that was installed in the meantime may cover the beginning of the batch.
    if (e.index <= s.machine->applied()) continue;
    if (!s.machine->can_apply(e)) return stop_at(self, e);
    auto result = deliberately(bug::apply_differently) ? s.machine->apply(as_applied_by_its_node(s, e))
                                                       : s.machine->apply(e);
    if (auto& line = s.machine->audit(); !line.empty()) audit("entry={} {}", e.index.value, line);
    s.hashes.applied(e.index, *s.machine);
    // The snapshotter gets the same error, and acts on it.
    if (s.options.values) static_cast<void>(s.options.values->relieve());
    // A repeated proposal was answered when it was first applied.
    bool mine = e.from.number != 0 && e.from.incarnation == s.options.incarnation;
    if (!mine || result.code == outcome::repeated) continue;
    if (s.options.values) load_values_of_write(*s.options.memory, result);
    notice.results.emplace_back(e.from.number, std::move(result));
  }
  s.options.cluster->set_term(s.machine->applied_term());
  notice.done = batch.entries.back().index;
  notice.facts = facts_of(*s.machine);
  notice.leases = s.machine->drain_lease_changes();
  self->send(caf::actor_cast<raft_actor>(self->current_sender()), std::move(notice));
  answer_ready_reads(self);
  s.answers.flush(static_cast<storage_actor::base*>(self));
  answer_followers(self);
  s.events.applied(*s.machine);
  go_on_preparing(self);
  go_on_hashing(self);
}

void read(storage_pointer self, query_batch& batch) {
  auto& s = self->state;
  // It goes back when a new leader has counted less time than this node.
  if (batch.log_time_ms != 0) s.log_time_ms = batch.log_time_ms;
  bool now = batch.index <= s.machine->applied() || deliberately(bug::read_before_applied);
  for (auto& q : batch.queries) {
    if (q.is_renewal) s.raft = self->current_sender();
    if (now)
      answer_read(self, std::move(q));
    else
      s.waiting.until_index(batch.index, std::move(q));
  }
  s.answers.flush(static_cast<storage_actor::base*>(self));
}

deadline new_lease(const storage_state& s) {
  return {s.now_ms, s.options.read_view_lease_ms};
}

read_view_opened open_view(storage_pointer self) {
  auto& s = self->state;
  auto view = open_read_view(*s.machine, s.now_ms);
  if (!view) return {};
  read_view_opened opened{++s.last_read_view, view->meta(), view->revision(), view->embedding(),
                          view->collections()};
  s.read_views.emplace(opened.number, storage_state::held_read_view{std::move(*view), new_lease(s)});
  return opened;
}

/// Finds a read view and renews its lease; null if the lease has ended.
storage::read_view* renewed(storage_pointer self, std::uint64_t number) {
  auto& s = self->state;
  auto held = s.read_views.find(number);
  if (held == s.read_views.end()) return nullptr;
  held->second.lease_end = new_lease(s);
  return &held->second.view;
}

read_view_chunk pull(storage_pointer self, const read_view_pull& p) {
  auto* view = renewed(self, p.number);
  if (!view) return {};
  read_view_chunk chunk{true, false, view->next_sparse_chunk()};
  chunk.done = view->done();
  return chunk;
}

read_view_items pull_items(storage_pointer self, const read_view_items_pull& p) {
  auto* view = renewed(self, p.number);
  if (!view) return {};
  read_view_items items{true, false, view->next_items()};
  items.done = view->items_done();
  return items;
}

storage_facts install_state(storage_pointer self, const state_install& install) {
  auto& s = self->state;
  TROUPE_ASSERT(install.state->applied() > s.machine->applied(), "a snapshot never takes state back");
  s.hashes.abandon(install.state->applied(), s.answers);
  go_on_hashing(self);
  // The sender frees the former state: that takes a second for ten million keys.
  std::swap(*s.machine, *install.state);
  s.options.cluster->set_term(s.machine->applied_term());
  for (auto& q : s.counts.abandon())
    answer_read(self, std::move(q));
  answer_ready_reads(self);
  s.answers.flush(static_cast<storage_actor::base*>(self));
  answer_followers(self);
  s.events.applied(*s.machine);
  go_on_preparing(self);
  return facts_of(*s.machine);
}

state_released release_state(storage_pointer self, const state_release& release) {
  auto& s = self->state;
  TROUPE_ASSERT(release.for_index > s.machine->applied(), "a snapshot never takes state back");
  const auto refuse = [self](const routed_query& q) {
    self->state.answers.refuse(
        q.sink, q.id, {refusal_kind::not_ready, 1'000, "this node is loading a snapshot; ask another node"});
  };
  // These keep the state alive.
  s.read_views.clear();
  s.pages.clear();
  s.hashes.abandon(release.for_index, s.answers);
  std::ranges::for_each(s.counts.abandon(), refuse);
  s.answers.flush(static_cast<storage_actor::base*>(self));
  std::swap(*s.machine, *release.into);
  caf::behavior without_state{[self, refuse](const query_batch& batch) {
                                std::ranges::for_each(batch.queries, refuse);
                                self->state.answers.flush(static_cast<storage_actor::base*>(self));
                              },
                              [self](const state_install& install) {
                                self->set_default_handler(caf::print_and_drop);
                                self->unbecome();
                                return install_state(self, install);
                              }};
  self->set_default_handler(caf::skip);
  self->do_become(std::move(without_state), false);
  return {};
}

void on_tick(storage_pointer self, const tick& t) {
  auto& s = self->state;
  s.now_ms = t.steady_ms;
  for (auto& q : s.waiting.overdue(t.steady_ms)) {
    refusal why{refusal_kind::timed_out, 0, "this node has not yet applied the entries that the read needs"};
    if (auto at = revision_asked(q.request); at && *at > s.machine->revision())
      why.detail = "revision " + std::to_string(at->value) + " does not exist yet";
    s.answers.refuse(q.sink, q.id, std::move(why));
  }
  for (auto& q : s.counts.overdue(t.steady_ms))
    s.answers.refuse(q.sink, q.id, {refusal_kind::timed_out, 0, "the range was not counted in time"});
  s.answers.flush(static_cast<storage_actor::base*>(self));
  erase_values_if(s.read_views, [&](auto& held) {
    bool over = held.second.lease_end.passed(t.steady_ms);
    if (over) spdlog::warn("storage: read view {} was not used for a minute and is closed", held.first);
    return over;
  });
  s.events.time_passed(t.steady_ms, *s.machine);
  s.pages.forget_abandoned();
  s.denials.time_passed(t.steady_ms);
  s.machine->compact_some(s.options.compaction_work);
}

} // namespace

storage_facts facts_of(const storage::state_machine& m) {
  storage_facts facts;
  facts.applied = m.applied();
  facts.revision = m.revision();
  facts.compacted = m.compacted();
  facts.keys = m.keys();
  facts.logical_bytes = m.logical_bytes();
  facts.memory_alarm = m.memory_alarm();
  facts.level = m.level();
  facts.level_held = m.level_held();
  facts.history_bytes = m.history_bytes();
  facts.history_bytes_ever = m.history_bytes_ever();
  facts.sessions = m.sessions();
  facts.idempotency_keys = m.idempotency_keys();
  facts.proposers = m.proposers();
  facts.proposer_bytes = m.proposer_bytes();
  facts.leases = m.leases().size();
  facts.next_end_ms = m.next_end_ms();
  facts.access = m.access();
  facts.collections = m.collections();
  facts.newest_may_delete = m.newest_may_delete();
  facts.changes_kept_after = m.changes_kept_after();
  facts.has_model = m.embedding().model.provider != embedding_provider::none;
  return facts;
}

storage_actor::behavior_type storage_behavior(storage_pointer self,
                                              std::shared_ptr<storage::state_machine> machine,
                                              storage_options options) {
  self->state.machine = std::move(machine);
  self->state.options = options;
  options.cluster->set_term(self->state.machine->applied_term());
  options.started();
  stop_at_unreadable_value(*self, options.supervisor);
  self->state.events = event_reader{options.events_work};
  return {
      [=](const apply_batch& batch) { apply(self, batch); },
      [=](facts_request) { return facts_of(*self->state.machine); },
      [=](query_batch& batch) { read(self, batch); },
      [=](open_read_view_request) { return open_view(self); },
      [=](const read_view_pull& p) { return pull(self, p); },
      [=](const read_view_items_pull& p) { return pull_items(self, p); },
      [=](const changes_request& what) { return ask_changes(self, what); },
      [=](leases_request) {
        all_leases all;
        for (auto& [id, lease] : self->state.machine->leases())
          all.leases.push_back({id, lease.ttl_ms, lease.owner});
        return all;
      },
      [=](const events_request& what) {
        auto promise = self->make_response_promise<storage::event_batch>();
        self->state.events.ask(promise, what, *self->state.machine);
        go_on_preparing(self);
        return promise;
      },
      [=](const position_request& what) {
        auto promise = self->make_response_promise<position>();
        self->state.events.ask(promise, what, *self->state.machine);
        return promise;
      },
      [=](const keep_events& what) { self->state.events.keep(what.after, *self->state.machine); },
      [=](prepare_events) {
        self->state.prepare_sent = false;
        self->state.events.prepare(*self->state.machine);
        go_on_preparing(self);
      },
      [=](count_step) { advance_counts(self); },
      [=](const hash_state& order) {
        self->state.raft = self->current_sender();
        self->state.hashes.order(order.index, *self->state.machine);
        go_on_hashing(self);
      },
      [=](const hash_keys& asked) {
        self->state.hashes.add(asked, *self->state.machine, self->state.answers);
        go_on_hashing(self);
      },
      [=](hash_step) {
        self->state.hash_step_sent = false;
        self->state.hashes.step(self->state.answers);
        go_on_hashing(self);
      },
      [=](const pending_request& what) { return ask_pending(self, what); },
      [=](const close_read_view& p) { self->state.read_views.erase(p.number); },
      [=](const state_install& install) { return install_state(self, install); },
      [=](const state_release& release) { return release_state(self, release); },
      [=](const tick& t) { on_tick(self, t); },
  };
}

} // namespace troupe
