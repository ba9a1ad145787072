#include "actors/watch/watch_table.hpp"

#include "base/deliberate_bug.hpp"
#include "base/excess.hpp"

#include <algorithm>
#include <limits>
#include <unordered_set>
#include <utility>

namespace troupe {

namespace {

/// Pages are kept for watchers that ask at about the same time.
constexpr std::int64_t pages_keep_ms = 1'000;
/// Listing the watched keys takes time for each group, so it waits until no group has been made for so long.
constexpr std::int64_t list_keys_after_ms = 250;

std::size_t bytes_of(const key_event& e) {
  const auto before = e.before ? e.before->key.size() + e.before->value.size() + sizeof(key_value) : 0;
  return sizeof e + e.now.key.size() + e.now.value.size() + before;
}

std::size_t bytes_of(const revision_events& events) {
  std::size_t bytes = 0;
  for (auto& e : events.changes)
    bytes += bytes_of(e);
  return bytes;
}

std::size_t bytes_of(const watch_selection& what) {
  // A filter is a tree with a node for each word.
  return 1024 + 2 * (what.start.size() + what.end.size()) +
         32 * (what.filter.size() + what.token_filter.size());
}

std::size_t value_bytes_of(const revision_events& events) {
  std::size_t bytes = 0;
  for (auto& e : events.changes)
    bytes += e.now.value.size() + (e.before ? e.before->value.size() : 0);
  return bytes;
}

/// Returns the bytes that were on disk.
std::size_t load_values(std::vector<revision_events>& events) {
  std::size_t bytes = 0;
  const auto load = [&bytes](blob& value) {
    if (value.is_handle()) bytes += (value = value.loaded()).size();
  };
  for (auto& one : events)
    for (auto& e : one.changes) {
      load(e.now.value);
      if (e.before) load(e.before->value);
    }
  return bytes;
}

bool has(const watch_selection& what, std::string_view key) {
  return key >= what.start && (what.end.empty() || key < what.end);
}

/// Leaves of an event what a token shows whose filter it matches so. A value that leaves the filter seems
/// deleted.
void confine(key_event& e, key_event::match by_token) {
  if (by_token == key_event::match::begins) e.before.reset();
  if (by_token != key_event::match::ends || e.what != key_event::kind::put) return;
  e.what = key_event::kind::deleted;
  e.now.key = std::exchange(e.now, {}).key;
}

watch_result no_events(revision_t upto) {
  return {watch_outcome::ok, upto, {}, {}};
}

void reschedule(watch_group::agenda& agenda, watch_group& group, std::int64_t at_ms) {
  auto entry = agenda.extract(group.next_look);
  entry.key() = at_ms;
  group.next_look = agenda.insert(std::move(entry));
}

} // namespace

/// Collects an event as the watches of a group see it, if it concerns them.
void watch_table::match(watch_group& group, revision_t revision, const key_event& e) {
  auto by_token = key_event::match::changes;
  if (group.token_filter && !e.before_is_gone) by_token = filters_.match_of_token(*group.token_filter, e);
  if (by_token == key_event::match::none) return;
  auto matching = key_event::match::none;
  if (group.filter && !e.before_is_gone) {
    matching =
        match_of_both(by_token, filters_.match(*group.filter, revision, e, limits_.recent_bytes_max / 2));
    if (matching == key_event::match::none) return;
  }
  if (group.matched.empty() || group.matched.back().revision != revision)
    group.matched.push_back({revision, {}});
  auto& seen = group.matched.back().changes.emplace_back(
      key_event{e.what, matching, e.now, group.what->previous ? e.before : std::nullopt, e.position});
  seen.before_is_gone = e.before_is_gone && (group.filter || group.token_filter || group.what->previous);
  confine(seen, by_token);
  const auto copied = sizeof e + 2 * e.now.key.size(); // values are shared
  step_copies_ += copied;
  page_copies_ += copied;
  if (group.what->values) return;
  seen.now.value = {};
  if (seen.before) seen.before->value = {};
}

/// The same for the events of one revision, of which the keys of the group are selected first.
void watch_table::match_keys(watch_group& group, const revision_events& events) {
  for (auto& e : events.changes)
    if (has(*group.what, e.now.key)) match(group, events.revision, e);
}

/// Makes the newest page of a group, of the events that were collected: at least one.
watch_result watch_table::keep_page(watch_group& group, revision_t from, revision_t upto) {
  if (page_copies_ > limits_.copy_bytes_max) {
    page_copies_ = 0;
    for (auto& [what, other] : groups_)
      other.pages.clear();
  }
  auto events = std::exchange(group.matched, {});
  const auto is_too_large = [this](auto& one) { return value_bytes_of(one) > limits_.revision_bytes_max; };
  const auto unsent = std::ranges::find_if(events, [&](auto& one) {
    return is_too_large(one) || std::ranges::any_of(one.changes, &key_event::before_is_gone);
  });
  watch_result page;
  if (unsent == events.begin()) {
    page = {watch_outcome::compacted, unsent->revision, {}, {}};
    if (is_too_large(*unsent))
      page.detail = "the values of the next revision are too large for one response: " +
                    describe_excess("it", value_bytes_of(*unsent), limits_.revision_bytes_max);
  } else {
    page.revision = unsent == events.end() ? upto : unsent->revision - 1;
    events.erase(unsent, events.end());
    const auto loaded = load_values(events);
    step_copies_ += loaded;
    page_copies_ += loaded;
    page.events = std::make_shared<const std::vector<revision_events>>(std::move(events));
  }
  group.pages.push_back({from, page});
  look_soon(group);
  if (group.pages.size() > watch_group::pages_max) group.pages.pop_front();
  return page;
}

/// The watches of a group that has to go are answered without events, and are judged anew when they ask
/// again.
bool watch_table::make_room_for(party_id party, std::size_t bytes) {
  while (group_bytes_.weight() + bytes > limits_.group_bytes_max) {
    auto* group = group_bytes_.victim_for(party, bytes).value_or(nullptr);
    if (group == nullptr) return false;
    if (group->watches > 0)
      remove_if([&](const watch_selection& what, const waiting_watch& watch) {
        if (&what == group->what) answer_(watch, no_events(watch.from - 1));
        return &what == group->what;
      });
    forget(*group);
  }
  return true;
}

/// Answers watches of the party that has the most, if it has more than this one would. It takes many at once,
/// because it has to look at all watches.
bool watch_table::displace_for(party_id party) {
  const auto greediest = counts_.greediest();
  auto wanted = std::min((counts_.of(greediest) - counts_.of(party)) / 2, limits_.watches_max / 16 + 1);
  if (wanted == 0) return false;
  remove_if([&](const watch_selection&, const waiting_watch& watch) {
    if (watch.party != greediest || wanted == 0) return false;
    --wanted;
    answer_(watch, no_events(watch.from - 1));
    return true;
  });
  return size() < limits_.watches_max;
}

/// Fails if a filter is wrong.
result<watch_group*> watch_table::make_group(watch_selection what, party_id party) {
  watch_group made;
  if (!what.token_filter.empty()) {
    auto filter = filters_.parse_of_token(what.token_filter);
    if (!filter) return filter.error();
    made.token_filter = std::move(*filter);
  }
  if (!what.filter.empty()) {
    auto filter = filters_.parse(what.filter);
    if (!filter) return filter.error();
    made.filter = std::move(*filter);
  }
  auto& [selection, group] = *groups_.emplace(std::move(what), std::move(made)).first;
  group.what = &selection;
  group_bytes_.add(party, &group, bytes_of(selection));
  group.known_after = skipped_upto_;
  group.next_look = agenda_.emplace(now_ms_, &group);
  ranges_.insert(selection, &group);
  watched_keys_.reset();
  list_keys_ = deadline{now_ms_, list_keys_after_ms};
  return &group;
}

bool watch_table::add(const routed_watch& w, party_id party) {
  if (size() >= limits_.watches_max && !displace_for(party)) return false;
  auto& r = w.request;
  watch_selection what{r.start, r.end, r.filter, r.values, r.previous, std::string{w.caller.filter()}};
  const auto known = groups_.find(what);
  if (known == groups_.end() && !make_room_for(party, bytes_of(what))) return false;
  // The first revision is 1.
  waiting_watch watch{w.sink,           w.id, std::max(*r.from, revision_t{1}), w.due, r.wait, w.caller,
                      w.without_leader, party};
  const auto refuse = [&](const error& why) {
    answer_(watch, {watch_outcome::bad_filter, {}, {}, "invalid filter: " + why.detail});
    return true;
  };
  // A known group is checked too, because the collections may have changed.
  if (!r.filter.empty())
    if (const auto checked = filters_.check_fields(r.filter, {r.start, r.end}); !checked)
      return refuse(checked.error());
  const auto group =
      known == groups_.end() ? make_group(std::move(what), party) : result<watch_group*>{&known->second};
  if (!group) return refuse(group.error());
  if (auto& filter = (*group)->filter) filters_.want_from(*filter, watch.from);
  counts_.add(party);
  ++(*group)->watches;
  place(**group, std::move(watch));
  return true;
}

/// Answers the watch, or lets it wait for newer events, for older ones, or for its next step.
void watch_table::place(watch_group& group, waiting_watch watch) {
  if (answer_from_page(group, watch)) return;
  if (!position_ || watch.from <= std::max(recent_after_, group.known_after))
    return late_.push_back({&group, std::move(watch)});
  if (watch.from <= *position_ && !deliberately(bug::skip_events_between_watches)) {
    if (step_is_full()) return behind_.push_back({&group, std::move(watch)});
    const auto upto = read_recent(group, watch.from);
    if (!group.matched.empty()) return answer(group, watch, keep_page(group, watch.from, upto));
    watch.from = upto + 1;
    if (upto < *position_) return behind_.push_back({&group, std::move(watch)});
  }
  if (!watch.wait) return answer(group, watch, no_events(std::max(*position_, watch.from - 1)));
  group.waiting.push_back(std::move(watch));
  look_soon(group);
}

void watch_table::catch_up() {
  if (behind_.empty()) return;
  step_copies_ = 0;
  auto [group, watch] = std::move(behind_.front());
  behind_.pop_front();
  place(*group, std::move(watch));
}

void watch_table::answer(watch_group& group, const waiting_watch& watch, watch_result result) {
  counts_.remove(watch.party);
  --group.watches;
  group.used_ms = watched_ms_ = now_ms_;
  look_soon(group);
  answer_(watch, std::move(result));
}

bool watch_table::answer_from_page(watch_group& group, const waiting_watch& watch) {
  const auto page = std::ranges::find(group.pages, watch.from, &watch_group::page::from);
  if (page == group.pages.end()) return false;
  answer(group, watch, page->answer);
  return true;
}

/// Collects one step of the recent events from this revision on. Returns up to where they were read.
revision_t watch_table::read_recent(watch_group& group, revision_t from) {
  auto next = std::ranges::lower_bound(recent_, from, {}, [](auto& r) { return r.first.revision; });
  for (std::size_t bytes = 0; next != recent_.end(); ++next) {
    auto& [events, size] = *next;
    if (bytes >= limits_.step_bytes) return events.revision - 1;
    match_keys(group, events);
    bytes += size;
  }
  return *position_;
}

void watch_table::keep_recent(const storage::event_batch& batch) {
  for (auto& events : batch.events) {
    const auto bytes = bytes_of(events);
    recent_bytes_ += bytes;
    recent_.emplace_back(events, bytes);
  }
  limit_recent(limits_.recent_bytes_max);
}

void watch_table::use(const collection_table& collections) {
  if (!filters_.use(collections)) return;
  for (auto& [what, group] : groups_)
    if (group.filter) group.pages.clear();
}

void watch_table::limit_recent(std::size_t bytes_max) {
  limits_.recent_bytes_max = bytes_max;
  while (recent_bytes_ > bytes_max && recent_.size() > 1) {
    recent_bytes_ -= recent_.front().second;
    recent_after_ = recent_.front().first.revision;
    recent_.pop_front();
  }
}

void watch_table::new_events(const storage::event_batch& batch) {
  if (!position_) return; // nobody has watched for a while
  const auto from = *position_ + 1;
  if (batch.compacted) {
    // The hub is so far behind that the events are gone. The watches find out what they missed.
    position_.reset();
    for (auto& [what, group] : groups_)
      for (auto& watch : std::exchange(group.waiting, {}))
        late_.push_back({&group, std::move(watch)});
    return;
  }
  step_copies_ = 0;
  std::vector<watch_group*> concerned;
  for (auto& events : batch.events)
    for (auto& e : events.changes)
      ranges_.each(e.now.key, [&](watch_group& group) {
        if (group.waiting.empty()) return;
        if (step_is_full()) return postpone(group);
        const bool first = group.matched.empty();
        match(group, events.revision, e);
        if (first && !group.matched.empty()) concerned.push_back(&group);
      });
  position_ = batch.upto;
  if (watched_keys_) skipped_upto_ = batch.upto;
  keep_recent(batch);
  for (auto* group : concerned)
    if (!group->matched.empty()) distribute(*group, from);
}

/// The waiting watches of a group read the new events later, from recent_.
void watch_table::postpone(watch_group& group) {
  group.matched.clear();
  for (auto& watch : std::exchange(group.waiting, {})) {
    watch.from = std::max(watch.from, *position_ + 1);
    behind_.push_back({&group, std::move(watch)});
  }
}

/// Answers the waiting watches of a group with the events that it has matched.
void watch_table::distribute(watch_group& group, revision_t from) {
  const auto first = group.matched.front().revision;
  const auto page = keep_page(group, from, *position_);
  for (auto& watch : std::exchange(group.waiting, {})) {
    if (watch.from <= first)
      answer(group, watch, page);
    else
      place(group, std::move(watch)); // it was to begin in the future
  }
}

std::optional<revision_t> watch_table::past_events_wanted() const {
  if (late_.empty()) return std::nullopt;
  auto first = std::ranges::min_element(late_, {}, [](auto& late) { return late.watch.from; });
  return first->watch.from - 1;
}

key_ranges watch_table::past_keys_wanted() const {
  std::vector<key_ranges::range> ranges;
  std::unordered_set<const watch_group*> listed;
  for (const auto& late : late_)
    if (listed.insert(late.group).second) ranges.push_back({late.group->what->start, late.group->what->end});
  return key_ranges::union_of(std::move(ranges));
}

void watch_table::past_events(revision_t after, const key_ranges& keys, const storage::event_batch& batch) {
  if (!position_ && !batch.compacted && batch.upto == batch.newest) {
    position_ = recent_after_ = batch.upto;
    recent_.clear();
    recent_bytes_ = 0;
  }
  step_copies_ = 0;
  for (auto& [group, watch] : std::exchange(late_, {})) {
    if (batch.compacted && watch.from <= after + 1) {
      answer(*group, watch, {watch_outcome::compacted, batch.newest, {}, {}});
      continue;
    }
    // Those that came after the request may need earlier events, or other keys: they stay late.
    const bool is_served = watch.from > after && keys.covers(group->what->start, group->what->end);
    if (!is_served || batch.compacted || watch.from > batch.upto || step_is_full()) {
      place(*group, std::move(watch));
      continue;
    }
    if (answer_from_page(*group, watch)) continue;
    auto next = std::ranges::lower_bound(batch.events, watch.from, {}, &revision_events::revision);
    for (; next != batch.events.end(); ++next)
      match_keys(*group, *next);
    if (!group->matched.empty()) {
      answer(*group, watch, keep_page(*group, watch.from, batch.upto));
      continue;
    }
    watch.from = batch.upto + 1;
    place(*group, std::move(watch));
  }
}

void watch_table::remove_if(const std::function<bool(const watch_selection&, const waiting_watch&)>& ends) {
  const auto removes = [&](watch_group& group, const waiting_watch& watch) {
    if (!ends(*group.what, watch)) return false;
    counts_.remove(watch.party);
    --group.watches;
    look_soon(group);
    return true;
  };
  for (auto& entry : groups_)
    std::erase_if(entry.second.waiting, [&](auto& watch) { return removes(entry.second, watch); });
  for (auto* queue : {&late_, &behind_})
    std::erase_if(*queue, [&](auto& late) { return removes(*late.group, late.watch); });
}

void watch_table::time_passed(std::int64_t now_ms) {
  now_ms_ = now_ms;
  for (auto* queue : {&late_, &behind_})
    std::erase_if(*queue, [&](auto& late) {
      if (!late.watch.due.passed(now_ms)) return false;
      answer(*late.group, late.watch, no_events(late.watch.from - 1));
      return true;
    });
  while (!agenda_.empty() && agenda_.begin()->first <= now_ms)
    look_at(*agenda_.begin()->second);
  if (list_keys_ && list_keys_->passed(now_ms)) list_watched_keys();
  if (size() > 0) watched_ms_ = now_ms_;
  if (now_ms_ - watched_ms_ <= limits_.idle_ms) return;
  position_.reset();
  filters_.forget_events();
  recent_.clear();
  recent_bytes_ = 0;
}

/// At the next tick.
void watch_table::look_soon(watch_group& group) {
  if (group.next_look->first > now_ms_) reschedule(agenda_, group, now_ms_);
}

/// Does what is due in a group, and moves it to a later place in the agenda, or forgets it.
void watch_table::look_at(watch_group& group) {
  auto next_ms = std::numeric_limits<std::int64_t>::max();
  std::erase_if(group.waiting, [&](auto& watch) {
    if (watch.due.passed(now_ms_)) {
      answer(group, watch, no_events(std::max(*position_, watch.from - 1)));
      return true;
    }
    // A deadline that has not begun to count needs the next tick for that.
    next_ms = std::min(next_ms, watch.due.elapsed_ms(now_ms_) > 0 ? watch.due.end_ms(now_ms_) : now_ms_ + 1);
    return false;
  });
  if (const auto unused_ms = group.used_ms + pages_keep_ms + 1; now_ms_ < unused_ms)
    return reschedule(agenda_, group, std::min(next_ms, unused_ms));
  group.pages.clear();
  if (group.watches > 0) return reschedule(agenda_, group, next_ms);
  // While the group is there its events are kept, for a watcher that pauses between two requests.
  const auto idle_ms = group.used_ms + limits_.idle_ms + 1;
  if (now_ms_ < idle_ms && group_bytes_.weight() <= limits_.group_bytes_max / 2)
    return reschedule(agenda_, group, idle_ms);
  forget(group);
}

void watch_table::forget(watch_group& group) {
  agenda_.erase(group.next_look);
  ranges_.erase(*group.what, &group);
  group_bytes_.remove(&group);
  groups_.erase(groups_.find(*group.what));
  if (!list_keys_) list_keys_ = deadline{now_ms_, limits_.idle_ms};
}

void watch_table::list_watched_keys() {
  std::vector<key_ranges::range> ranges;
  ranges.reserve(groups_.size());
  for (const auto& entry : groups_)
    ranges.push_back({entry.first.start, entry.first.end});
  watched_keys_ = std::make_shared<const key_ranges>(key_ranges::union_of(std::move(ranges)));
  list_keys_.reset();
}

} // namespace troupe
