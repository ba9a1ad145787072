// What happened after a revision, for watchers.

#include "base/assert.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>
#include <utility>

namespace troupe::storage {

namespace {

/// Overhead of one change, in addition to its keys and values.
constexpr std::size_t event_cost = 192;
/// Counted as bytes for each newer version that is passed over, so that a batch is bounded in time too.
constexpr std::size_t step_cost = 16;
/// Likewise for each change of a key that nobody watches.
constexpr std::size_t skip_cost = 64;
/// A walk begins so many revisions early, so that it also serves watchers that come back later and have seen
/// less.
constexpr std::uint64_t look_back = past_changes::records_max / 8;

key_event event_of(std::string_view key, const version& v) {
  key_event event;
  if (v.tombstone()) {
    event.what = v.expired() ? key_event::kind::expired : key_event::kind::deleted;
    event.now.key = key;
    event.now.mod_revision = v.mod_revision;
  } else {
    event.now = as_key_value(key, v);
  }
  if (v.older && !v.older->tombstone()) event.before = as_key_value(key, *v.older);
  return event;
}

} // namespace

/// Adds the changes of one revision. `changed` may have a key twice, and keys that only got a vector.
void state_parts::add_events(revision_t at, std::vector<std::string_view>& changed, event_batch& to,
                             std::size_t& bytes) {
  std::ranges::sort(changed);
  changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
  revision_events events{at, {}};
  for (auto key : changed) {
    std::size_t steps = 0;
    auto* v = versions.written_at(*keys, key, at, steps);
    bytes += event_cost + steps * step_cost;
    if (!v) continue;
    auto& event = events.changes.emplace_back(event_of(key, *v));
    if (keys->hides_values_replaced_at(at))
      event.before_is_gone = std::exchange(event.before, std::nullopt).has_value();
    bytes += 2 * key.size() + event.now.value.size() + (event.before ? event.before->value.size() : 0);
  }
  const auto* order = keys->orders().first_after(at - 1);
  if (order && order->revision == at && order->positions.size() == events.changes.size())
    for (std::size_t i = 0; i < events.changes.size(); ++i)
      events.changes[i].position = order->positions[i];
  if (!events.changes.empty()) to.events.push_back(std::move(events));
}

template <class Record>
void state_parts::read_events(Record record, Record end, std::size_t bytes_max, const key_ranges* wanted,
                              event_batch& to) {
  std::vector<std::string_view> changed;
  for (std::size_t bytes = 0; record != end && bytes <= bytes_max;) {
    const auto at = record->revision;
    for (; record != end && record->revision == at; ++record)
      changed.push_back(record->key.view());
    // All of a revision or nothing, because the order of its writes is known only for the whole.
    if (!wanted || std::ranges::any_of(changed, [wanted](auto key) { return wanted->contains(key); }))
      add_events(at, changed, to, bytes);
    else
      bytes += changed.size() * skip_cost;
    changed.clear();
    to.upto = at;
  }
}

bool state_machine::prepare_events(revision_t after, std::size_t work, watch_kind hub) {
  auto& p = *parts_;
  auto& past = p.hubs.at(number_of(hub)).past;
  if (after >= p.feed.revision_floor() || after < p.keys->kept_from()) return true;
  if (!past || after < past->begin())
    past.emplace(after - std::min(after.value, look_back), p.feed.revision_floor());
  else if (after >= past->end()) // the table is full, or further changes have left the feed
    past.emplace(after, p.feed.revision_floor());
  return past->advance(*p.keys, work) && after < past->end();
}

bool state_machine::has_more_changes_than(std::size_t count, revision_t after) const {
  const auto& feed = parts_->feed;
  return after < feed.revision_floor() || std::cmp_greater(feed.end() - feed.first_after(after), count);
}

event_batch state_machine::events_after(revision_t after, std::size_t bytes_max, const key_ranges* keys,
                                        watch_kind hub) {
  auto& p = *parts_;
  const auto& past = p.hubs.at(number_of(hub)).past;
  event_batch batch;
  batch.newest = revision();
  batch.access = access();
  batch.collections = collections();
  batch.upto = std::min(after, batch.newest);
  batch.compacted = after < p.keys->kept_from();
  if (batch.compacted || after >= batch.newest) return batch;
  const auto later = [](revision_t at, const auto& r) { return at < r.revision; };
  if (after < p.feed.revision_floor()) {
    TROUPE_ASSERT(past && past->complete() && after >= past->begin() && after < past->end(),
                  "events are prepared before they are read");
    auto& records = past->records();
    p.read_events(std::upper_bound(records.begin(), records.end(), after, later), records.end(), bytes_max,
                  keys, batch);
    // The table has every change up to its end, even if the last revisions changed nothing that is kept.
    const bool all = records.empty() || batch.upto >= records.back().revision;
    if (all) batch.upto = past->end();
    return batch;
  }
  p.read_events(p.feed.first_after(after), p.feed.end(), bytes_max, keys, batch);
  const bool all = p.feed.first_after(batch.upto) == p.feed.end();
  if (all) batch.upto = batch.newest;
  return batch;
}

std::optional<write_bounds> state_machine::compacted_writes(std::string_view start,
                                                            std::string_view end) const {
  if (level() < levels::compaction_records) return std::nullopt;
  return parts_->keys->compacted_writes(start, end);
}

bool state_machine::newest_may_delete() const {
  return parts_->keys->newest_may_delete();
}

void state_machine::release_events(watch_kind hub) {
  parts_->hubs.at(number_of(hub)).past.reset();
}

void state_machine::keep_for_watchers(std::optional<revision_t> floor, watch_kind hub) {
  parts_->hubs.at(number_of(hub)).floor = floor;
  for (const auto& other : parts_->hubs)
    if (other.floor) floor = std::min(*other.floor, floor.value_or(*other.floor));
  parts_->keys->keep_for_watchers(floor);
}

} // namespace troupe::storage
