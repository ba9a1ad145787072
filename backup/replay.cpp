#include "backup/replay.hpp"

#include "backup/find_moment.hpp"
#include "base/entry_archive.hpp"
#include "base/utc_text.hpp"
#include "storage/snapshots/snapshot_loader.hpp"

#include <algorithm>

namespace troupe::backup {

namespace {

result<std::optional<std::string>> next_record(object_reader& reader, const cluster_archive& archive) {
  const auto before = reader.position();
  auto record = reader.next();
  if (archive.progress) archive.progress(reader.position() - before);
  return record;
}

result<storage::state_machine> load_full_backup(const cluster_archive& archive, const archived& full) {
  const auto in_object = [&](const error& e) { return error{e.code, full.name() + ": " + e.detail}; };
  auto reader = object_reader::open(archive.access, full);
  if (!reader) return reader.error();
  auto record = next_record(*reader, archive);
  if (!record) return record.error();
  const auto meta = decode<snapshot_meta>(record->value_or(""), full.name());
  if (!meta) return meta.error();
  storage::snapshot_loader loader{*meta, feature_level_newest, archive.values};
  while ((record = next_record(*reader, archive)) && *record)
    if (auto added = loader.add(**record); !added) return in_object(added.error());
  if (!record) return record.error();
  auto state = loader.finish();
  if (!state) return in_object(state.error());
  if (state->applied() != full.last || state->revision() != full.revision)
    return in_object({errc::corrupt, "it holds another state than its name says"});
  return state;
}

error of_another_history(const archived& log) {
  return {errc::corrupt, log.name() + " does not continue the entries before it: a copy of a data directory "
                                      "has written to the same target"};
}

bool is_not_after(const archived& full, const replay_goal& goal) {
  return full.revision <= goal.revision.value_or(full.revision) &&
         (!goal.unix_ms || full.last <= goal.committed) && full.last <= goal.index.value_or(full.last);
}

error outside_of_spans(const cluster_archive& archive, const replay_goal& goal) {
  constexpr std::size_t spans_shown_max = 5;
  const auto spans = spans_of(archive.objects);
  if (spans.empty()) return {errc::not_found, "the archive has no full backup"};
  std::string text = "the archive does not have ";
  text += goal.revision  ? "revision " + std::to_string(goal.revision->value)
          : goal.unix_ms ? "the moment " + utc_text_ms(std::max<std::int64_t>(*goal.unix_ms, 0))
                         : "all entries before its newest ones";
  const auto first_shown = spans.size() - std::min(spans.size(), spans_shown_max);
  for (auto i = first_shown; i < spans.size(); ++i)
    text += (i == first_shown ? ". It reaches from " : ", and from ") +
            describe_moment(spans[i].from.revision, spans[i].from.unix_ms) + " to " +
            describe_moment(spans[i].to.revision, spans[i].to.unix_ms);
  return {errc::not_found, text};
}

} // namespace

std::string describe_moment(revision_t revision, std::int64_t unix_ms) {
  return "revision " + std::to_string(revision.value) + " (" +
         utc_text_ms(std::max<std::int64_t>(unix_ms, 0)) + ")";
}

replay::replay(const cluster_archive& archive, const archived& full_backup, storage::state_machine state)
    : archive_(&archive), state_(std::move(state)),
      unix_ms_(full_backup.unix_ms), checked_{full_backup.name()} {}

result<replay> replay::from(const cluster_archive& archive, const archived& full_backup) {
  auto state = load_full_backup(archive, full_backup);
  if (!state) return state.error();
  return replay{archive, full_backup, std::move(*state)};
}

bool replay::has_reached(const replay_goal& goal) const {
  if (goal.revision) return state_.revision() > *goal.revision;
  if (goal.index) return state_.applied() >= *goal.index;
  return !goal.unix_ms && state_.applied() >= archive_->objects.back().last;
}

/// Those that have the next entry. Few objects overlap, and only near each other.
std::vector<archived> replay::next_objects() const {
  constexpr std::ptrdiff_t neighbours_max = 1'000;
  const auto& all = archive_->objects;
  const auto next = state_.applied() + 1;
  const auto begin = std::ranges::lower_bound(all, next, {}, &archived::last);
  std::vector<archived> found;
  const auto has_next = [next](const archived& one) { return !one.is_full() && one.first <= next; };
  std::copy_if(begin, begin + std::min(all.end() - begin, neighbours_max), std::back_inserter(found),
               has_next);
  if (found.empty()) std::copy_if(begin, all.end(), std::back_inserter(found), has_next);
  return found;
}

result<bool> replay::advance(const replay_goal& goal) {
  while (!has_reached(goal)) {
    const auto candidates = next_objects();
    if (candidates.empty())
      return goal.unix_ms && state_.applied() >= goal.committed &&
             std::ranges::any_of(archive_->objects, [&](const archived& one) {
               return one.last == state_.applied() && one.unix_ms >= *goal.unix_ms;
             });
    result<bool> reached = false;
    for (const auto& log : candidates) {
      reached = apply_object(log, goal);
      if (reached || !is_of_one_object(reached.error())) break;
    }
    if (!reached || *reached) return reached;
  }
  return true;
}

/// True: the goal lies within it.
result<bool> replay::apply_object(const archived& log, const replay_goal& goal) {
  auto reader = object_reader::open(archive_->access, log);
  if (!reader) return reader.error();
  if (log.first == state_.applied() + 1 && reader->header().before != stamp()) return of_another_history(log);
  for (;;) {
    const auto record = next_record(*reader, *archive_);
    if (!record) return record.error();
    if (!*record) break;
    const auto entries = decode_entries(**record, log.name());
    if (!entries) return entries.error();
    for (const auto& next : *entries)
      if (auto reached = apply(next, log, goal); !reached || *reached) return reached;
    state_.drain_lease_changes();
    while (state_.compact_some(10'000)) {
    }
    if (auto relieved = state_.relieve_values(); !relieved) return relieved.error();
  }
  if (state_.applied() < log.last || (state_.applied() == log.last && state_.revision() != log.revision))
    return error{errc::corrupt, log.name() + " does not lead to the entry and the revision in its name"};
  checked_.insert(log.name());
  return false;
}

/// True: the goal lies before this entry.
result<bool> replay::apply(const timed_entry& next, const archived& log, const replay_goal& goal) {
  const auto& e = next.what;
  if (e.index == state_.applied() && entry_stamp::of(e) != stamp()) return of_another_history(log);
  if (e.index > state_.applied()) {
    const auto unix_ms = time_of(next);
    if (has_reached(goal) || (e.index > goal.committed && unix_ms > goal.unix_ms.value_or(unix_ms)))
      return true;
    if (e.index != state_.applied() + 1 || e.term < state_.applied_term())
      return error{errc::corrupt, log.name() + ": its entries are out of order"};
    if (!state_.can_apply(e))
      return error{errc::foreign, log.name() + ": entry " + std::to_string(e.index.value) +
                                      " was written by a later version of troupe; use that one"};
    const auto before = state_.revision();
    state_.apply(e);
    if (state_.revision() != before) unix_ms_ = unix_ms;
  }
  if (!next.estimated)
    last_seen_ = timed_entry{{e.term, e.index, e.kind, e.leader_time_ms, {}, {}}, next.unix_ms};
  return false;
}

/// Log time stands still while no node runs, so an estimate made after that is too late. Within a term it
/// goes on with the leader's clock.
std::int64_t replay::time_of(const timed_entry& next) const {
  if (!next.estimated || !last_seen_ || last_seen_->what.term != next.what.term) return next.unix_ms;
  return std::min(next.unix_ms,
                  last_seen_->unix_ms + next.what.leader_time_ms - last_seen_->what.leader_time_ms);
}

result<restored_moment> restore_moment(const cluster_archive& archive, replay_goal goal) {
  std::optional<error> first_unreadable;
  std::vector<std::string> warnings;
  if (goal.unix_ms) {
    auto found = find_moment(archive.access, archive.objects, *goal.unix_ms);
    if (!found) return found.error();
    goal.committed = found->committed;
    warnings = std::move(found->warnings);
  }
  for (auto full = archive.objects.rbegin(); full != archive.objects.rend(); ++full) {
    if (!full->is_full() || !is_not_after(*full, goal)) continue;
    auto run = replay::from(archive, *full);
    // A target may refuse a single object, such as one in cold storage.
    if (!run && !is_of_one_object(run.error()) && run.error().code != errc::inaccessible) return run.error();
    if (!run) {
      if (!first_unreadable) first_unreadable = run.error();
      warnings.push_back(run.error().detail + "; an older full backup was used");
      continue;
    }
    auto reached = run->advance(goal);
    if (goal.revision && run->state().revision() > *goal.revision) {
      const replay_goal before{.index = run->state().applied() - 1};
      run = error{}; // two states may not fit in memory
      if (run = replay::from(archive, *full); !run) return run.error();
      reached = run->advance(before);
    } else if (goal.revision == run->state().revision() && (reached || is_of_one_object(reached.error()))) {
      if (!reached) warnings.push_back(reached.error().detail + "; the revision was reached before that");
      reached = true;
    }
    if (!reached)
      return error{reached.error().code, reached.error().detail + ". The archive can be read up to " +
                                             describe_moment(run->state().revision(), run->unix_ms())};
    if (!*reached) break;
    const auto unix_ms = std::min(run->unix_ms(), goal.unix_ms.value_or(INT64_MAX));
    return restored_moment{std::move(run->state()), unix_ms, std::move(warnings)};
  }
  return first_unreadable ? *first_unreadable : outside_of_spans(archive, goal);
}

} // namespace troupe::backup
