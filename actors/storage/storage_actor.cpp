#include "actors/storage/storage_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/unreadable_value.hpp"
#include "base/assert.hpp"
#include "storage/state/listings.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// The portions of compaction that one long job makes up for.
constexpr std::size_t compactions_owed_max = 8;

raft_actor raft_of(storage_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

/// Sends the answers, and a message to itself for each kind of work that is left. The messages that have
/// arrived meanwhile come first.
void finish_turn(storage_pointer self) {
  auto& s = self->state;
  auto& own = *s.own;
  if (auto done = own.hashes.take_result()) self->send(raft_of(self), *std::move(done));
  own.answers.flush(static_cast<storage_actor::base*>(self));
  if (own.reads.has_work() && !std::exchange(s.sent.read, true)) self->send(self, read_step{});
  if (own.hashes.has_work() && !std::exchange(s.sent.hash, true)) self->send(self, hash_step{});
  for (const auto& hub : s.events)
    if (hub.prepares() && !std::exchange(s.sent.events.at(number_of(hub.kind())), true))
      self->send(self, prepare_events{hub.kind()});
  if (own.entries.has_work() && !std::exchange(s.sent.apply, true)) self->send(self, apply_step{});
}

/// Calls job(parts) and then done(). The caller must not use the state afterwards, since the job may still
/// run.
template <class Job, class Done>
void run_long_job(storage_pointer self, Job job, Done done) {
  const auto own = self->state.own;
  if (!own->options.side_worker) {
    job(*own);
    return done();
  }
  self->request(own->options.side_worker, caf::infinite, long_job{[own, job] { job(*own); }})
      .await([done](long_job_done) { done(); });
}

/// The ticks that have come during a long job must not all compact in one turn.
void postpone_compaction(storage_pointer self) {
  if (!std::exchange(self->state.sent.compaction, true)) self->send(self, compaction_step{});
}

void compact_for_missed_ticks(storage_pointer self) {
  auto& s = self->state;
  s.sent.compaction = false;
  const auto portions = std::min(std::exchange(s.compactions_owed, 0), compactions_owed_max);
  if (portions == 0) return;
  const auto compact = [portions](storage_state::parts& own) {
    own.machine->compact_some(portions * own.options.compaction_work);
  };
  run_long_job(self, compact, [] {});
}

/// Goes on with all that has waited for the state to change.
void state_changed(storage_pointer self) {
  auto& s = self->state;
  auto& own = *s.own;
  own.reads.applied();
  own.answers.flush(static_cast<storage_actor::base*>(self));
  s.followers->applied();
  for (auto& hub : s.events)
    hub.applied(*own.machine);
  finish_turn(self);
}

void report_applied(storage_pointer self) {
  auto& own = *self->state.own;
  own.options.cluster->set_term(own.machine->applied_term());
  if (auto notice = own.entries.take_notice()) self->send(raft_of(self), *std::move(notice));
  if (const auto unknown = own.entries.unknown_entry())
    self->send(own.options.supervisor,
               fatal_failure{exit_code::refused, "entry " + std::to_string(unknown->value) +
                                                     " of the log was written by a later version of trouped; "
                                                     "nothing from it on was applied. Install that version"});
  state_changed(self);
}

void apply(storage_pointer self) {
  auto& entries = self->state.own->entries;
  if (!entries.has_work()) return;
  if (entries.apply_some()) return report_applied(self);
  run_long_job(
      self, [](storage_state::parts& own) { own.entries.apply_long_entry(); },
      [self] {
        postpone_compaction(self);
        report_applied(self);
      });
}

/// One revision may have so many changes that finding them is a long job.
void prepare_events_for(storage_pointer self, storage::watch_kind kind) {
  auto& s = self->state;
  s.sent.events.at(number_of(kind)) = false;
  auto& hub = s.events.at(number_of(kind));
  const auto wanted = hub.prepare(*s.own->machine);
  if (!wanted) return finish_turn(self);
  const auto found = std::make_shared<storage::event_batch>();
  const auto find = [what = *wanted, found](storage_state::parts& own) {
    *found = own.machine->events_after(what.after, what.bytes_max, what.keys.get(), what.hub);
  };
  run_long_job(self, find, [self, &hub, what = *wanted, found] {
    hub.found(what, std::move(*found));
    finish_turn(self);
  });
}

/// Estimating a command takes no longer than applying it, so the estimates themselves bound the turn.
work_estimates estimate(const storage_state::parts& own, const work_request& asked) {
  work_estimates found;
  storage::work_budget turn{own.options.apply_work};
  for (auto next = asked.commands.begin(); next != asked.commands.end() && !turn.is_used_up(); ++next)
    turn.spend(found.of_commands.emplace_back(own.machine->work_of(next->view(), asked.enough)));
  return found;
}

former_versions find_versions(const storage::state_machine& machine, const former_versions_request& asked) {
  constexpr std::size_t visited_in_turn = 10'000;
  former_versions found;
  found.is_compacted = asked.last < machine.compacted() || asked.last > machine.revision();
  const auto first = found.is_compacted ? machine.revision() : asked.first;
  for (std::size_t visited = 0; found.keys < asked.keys.size() && visited < visited_in_turn; ++found.keys)
    visited += storage::add_former_versions(*machine.parts().keys, asked.keys[found.keys], first,
                                            found.is_compacted ? first : asked.last, found.values);
  return found;
}

deadline new_lease(const storage_state& s) {
  return {s.now_ms, s.own->options.read_view_lease_ms};
}

read_view_opened open_view(storage_pointer self) {
  auto& s = self->state;
  auto view = open_read_view(*s.own->machine, s.now_ms);
  if (!view) return {};
  read_view_opened opened{++s.last_read_view, view->meta(), view->revision(), view->embedding(),
                          view->collections()};
  s.own->read_views.emplace(opened.number, storage_state::held_read_view{std::move(*view), new_lease(s)});
  return opened;
}

/// Finds a read view and renews its lease; null if the lease has ended.
storage::read_view* renewed(storage_pointer self, std::uint64_t number) {
  auto& s = self->state;
  auto held = s.own->read_views.find(number);
  if (held == s.own->read_views.end()) return nullptr;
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
  auto& own = *self->state.own;
  TROUPE_ASSERT(install.state->applied() > own.machine->applied(), "a snapshot never takes state back");
  own.hashes.abandon(install.state->applied(), own.answers);
  own.reads.begin_again();
  // The sender frees the former state: that takes a second for ten million keys.
  std::swap(*own.machine, *install.state);
  own.entries.state_replaced();
  own.options.cluster->set_term(own.machine->applied_term());
  state_changed(self);
  return facts_of(*own.machine);
}

state_released release_state(storage_pointer self, const state_release& release) {
  auto& own = *self->state.own;
  TROUPE_ASSERT(release.for_index > own.machine->applied(), "a snapshot never takes state back");
  const refusal why{refusal_kind::not_ready, 1'000, "this node is loading a snapshot; ask another node"};
  // These keep the state alive.
  own.read_views.clear();
  own.reads.release(why);
  own.hashes.abandon(release.for_index, own.answers);
  own.answers.flush(static_cast<storage_actor::base*>(self));
  std::swap(*own.machine, *release.into);
  caf::behavior without_state{[self, &own, why](const query_batch& batch) {
                                for (const auto& q : batch.queries)
                                  own.answers.refuse(q.sink, q.id, why);
                                own.answers.flush(static_cast<storage_actor::base*>(self));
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
  auto& own = *s.own;
  s.now_ms = t.steady_ms;
  own.reads.time_passed(t.steady_ms);
  own.answers.flush(static_cast<storage_actor::base*>(self));
  erase_values_if(own.read_views, [&](auto& held) {
    bool over = held.second.lease_end.passed(t.steady_ms);
    if (over) spdlog::warn("storage: read view {} was not used for a minute and is closed", held.first);
    return over;
  });
  for (auto& hub : s.events)
    hub.time_passed(t.steady_ms, *own.machine);
  if (s.sent.compaction)
    ++s.compactions_owed;
  else
    own.machine->compact_some(own.options.compaction_work);
}

/// Answers a request of a watch hub, now or later.
template <class Answer, class Request>
caf::typed_response_promise<Answer> ask_for_hub(storage_pointer self, const Request& what) {
  auto promise = self->make_response_promise<Answer>();
  self->state.events.at(number_of(what.hub)).ask(promise, what, *self->state.own->machine);
  finish_turn(self);
  return promise;
}

/// Answers a request of the indexer or an embedder, now or later.
template <class Answer, class Request>
caf::typed_response_promise<Answer> ask_for_follower(storage_pointer self, const Request& what) {
  auto promise = self->make_response_promise<Answer>();
  self->state.followers->ask(promise, what);
  return promise;
}

} // namespace

storage_state::parts::parts(storage_options with, std::shared_ptr<storage::state_machine> state,
                            storage_reads::outbox out)
    : options(std::move(with)), machine(std::move(state)), reads(options, *machine, answers, std::move(out)) {
}

storage_actor::behavior_type storage_behavior(storage_pointer self,
                                              std::shared_ptr<storage::state_machine> machine,
                                              storage_options options) {
  auto* s = &self->state;
  storage_reads::outbox out{
      [self](const value_reader_actor& reader, cold_read read) { self->send(reader, std::move(read)); },
      [self](request again, const answer_sink_actor& sink) {
        self->send(raft_of(self), request_batch{{std::move(again)}}, sink);
      }};
  s->own = std::make_shared<storage_state::parts>(std::move(options), std::move(machine), std::move(out));
  auto* own = s->own.get();
  s->followers.emplace(*own->machine);
  for (const auto kind : {storage::watch_kind::plain, storage::watch_kind::filtered})
    s->events.emplace_back(kind, own->options.events_work);
  own->options.cluster->set_term(own->machine->applied_term());
  own->options.started();
  stop_at_unreadable_value(*self, own->options.supervisor);
  // CAF tries the handlers in turn, so the frequent ones come first.
  return {
      [=](apply_batch& batch) {
        s->raft = self->current_sender();
        own->entries.add(std::move(batch.entries));
        if (!s->sent.apply) apply(self);
      },
      [=](query_batch& batch) {
        s->raft = self->current_sender();
        own->reads.accept(batch);
        finish_turn(self);
      },
      [=](const changes_request& what) { return ask_for_follower<storage::change_batch>(self, what); },
      [=](const tick& t) { on_tick(self, t); },
      [=](apply_step) {
        s->sent.apply = false;
        apply(self);
      },
      [=](read_step) {
        s->sent.read = false;
        own->reads.step();
        finish_turn(self);
      },
      [=](const events_request& what) { return ask_for_hub<storage::event_batch>(self, what); },
      [=](const position_request& what) { return ask_for_hub<position>(self, what); },
      [=](const keep_events& what) { s->events.at(number_of(what.hub)).keep(what.after, *own->machine); },
      [=](prepare_events step) { prepare_events_for(self, step.hub); },
      [=](const work_request& asked) { return estimate(*own, asked); },
      [=](const pending_request& what) { return ask_for_follower<pending_values>(self, what); },
      [=](const former_versions_request& asked) { return find_versions(*own->machine, asked); },
      [=](compaction_step) { compact_for_missed_ticks(self); },
      [=](facts_request) { return facts_of(*own->machine); },
      [=](open_read_view_request) { return open_view(self); },
      [=](const read_view_pull& p) { return pull(self, p); },
      [=](const read_view_items_pull& p) { return pull_items(self, p); },
      [=](const close_read_view& p) { own->read_views.erase(p.number); },
      [=](leases_request) {
        all_leases all;
        all.leases.reserve(own->machine->leases().size());
        for (const auto& [id, lease] : own->machine->leases())
          all.leases.push_back({id, lease.ttl_ms, lease.owner});
        return all;
      },
      [=](const hash_state& order) {
        s->raft = self->current_sender();
        own->hashes.order(order.index, *own->machine);
        finish_turn(self);
      },
      [=](const hash_keys& asked) {
        own->hashes.add(asked, *own->machine, own->answers);
        finish_turn(self);
      },
      [=](hash_step) {
        s->sent.hash = false;
        own->hashes.step(own->answers);
        finish_turn(self);
      },
      [=](const state_install& install) { return install_state(self, install); },
      [=](const state_release& release) { return release_state(self, release); },
  };
}

} // namespace troupe
