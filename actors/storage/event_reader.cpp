#include "actors/storage/event_reader.hpp"

#include "storage/state/state_machine.hpp"

#include <utility>

namespace troupe {

namespace {

constexpr std::int64_t keep_ms = 10'000;

} // namespace

void event_reader::ask(events_promise promise, const events_request& what, storage::state_machine& machine) {
  auto& place = what.wait ? live_ : past_;
  if (place) place->promise.deliver(storage::event_batch{});
  place = open_request{std::move(promise), what};
  if (!what.wait || what.after < machine.revision()) answer(place, machine);
}

bool event_reader::is_prepared(open_request& r, storage::state_machine& machine) {
  r.prepares = r.what.after < machine.revision() && !machine.prepare_events(r.what.after, work_, kind_);
  if (r.prepares || !r.what.wait) past_used_until_ = deadline{now_ms_, keep_ms};
  if (!r.prepares && !r.what.wait) begin_to_keep(machine);
  return !r.prepares;
}

/// Answers the request, unless its changes have to be found first, or it waits on for its keys.
void event_reader::answer(std::optional<open_request>& from, storage::state_machine& machine) {
  if (!is_prepared(*from, machine)) return;
  const auto& what = from->what;
  from->prepares = machine.has_more_changes_than(work_, what.after);
  if (!from->prepares) found(what, machine.events_after(what.after, what.bytes_max, what.keys.get(), kind_));
}

void event_reader::found(const events_request& what, storage::event_batch batch) {
  auto& from = what.wait ? live_ : past_;
  auto& r = *from;
  r.prepares = false;
  if (r.what.wait && r.what.keys && batch.events.empty() && batch.upto == batch.newest) {
    r.what.after = batch.upto;
    r.has_skipped = true;
    return;
  }
  r.promise.deliver(std::move(batch));
  from.reset();
}

/// Tells the hub how far nothing has happened to its keys, which its watchers see as progress.
void event_reader::report_skipped(storage::state_machine& machine) {
  if (!live_ || !live_->has_skipped) return;
  live_->promise.deliver(
      storage::event_batch{false, live_->what.after, machine.revision(), {}, machine.access()});
  live_.reset();
}

std::optional<events_request> event_reader::prepare(storage::state_machine& machine) {
  if (!prepares()) return std::nullopt;
  // The older changes first. The walk for them finds the others too.
  auto& r = past_ && past_->prepares ? *past_ : *live_;
  return is_prepared(r, machine) ? std::optional{r.what} : std::nullopt;
}

void event_reader::ask(position_promise promise, const position_request& what,
                       storage::state_machine& machine) {
  if (what.index <= machine.applied())
    answer(promise, machine);
  else
    positions_.emplace(what.index, std::move(promise));
}

void event_reader::answer(position_promise& promise, storage::state_machine& machine) {
  begin_to_keep(machine);
  report_skipped(machine);
  promise.deliver(position{machine.revision()});
}

/// A compaction may come before a hub that was idle has said what it needs.
void event_reader::begin_to_keep(storage::state_machine& machine) {
  keep(kept_after_.value_or(machine.revision()), machine);
}

void event_reader::keep(std::optional<revision_t> after, storage::state_machine& machine) {
  kept_after_ = after ? std::optional{std::max(*after, given_up_)} : std::nullopt;
  kept_until_ = deadline{now_ms_, keep_ms};
  machine.keep_for_watchers(kept_after_, kind_);
}

void event_reader::applied(storage::state_machine& machine) {
  if (live_ && !live_->prepares && live_->what.after < machine.revision()) answer(live_, machine);
  while (!positions_.empty() && positions_.begin()->first <= machine.applied()) {
    answer(positions_.begin()->second, machine);
    positions_.erase(positions_.begin());
  }
}

void event_reader::time_passed(std::int64_t now_ms, storage::state_machine& machine) {
  now_ms_ = now_ms;
  report_skipped(machine);
  if (kept_after_ && kept_until_.passed(now_ms)) keep(std::nullopt, machine);
  if (next_sample_.passed(now_ms)) {
    next_sample_ = deadline{now_ms, keep_ms};
    given_up_ = std::exchange(sampled_, machine.compacted());
  }
  if (past_used_until_ && past_used_until_->passed(now_ms)) {
    machine.release_events(kind_);
    past_used_until_.reset();
  }
}

} // namespace troupe
