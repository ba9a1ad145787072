#include "tests/sim/key_history.hpp"

#include "storage/state/state_machine_parts.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

namespace troupe::simulation {

namespace {

bool watches(const watch_request& w, const std::string& key) {
  return key >= w.start && (w.end.empty() || key < w.end);
}

key_event as_asked(key_event e, const watch_request& w) {
  if (!w.previous) e.before.reset();
  if (w.values) return e;
  e.now.value = {};
  if (e.before) e.before->value = {};
  return e;
}

/// Tells of every side effect of a write, cheaply.
auto accounts_of(const storage::state_machine& m) {
  std::size_t leased = 0;
  for (auto& [id, lease] : m.leases())
    leased += lease.keys;
  const auto& parts = m.parts();
  return std::tuple{
      m.revision(),    m.keys(), parts.keys->count({}, {}), m.logical_bytes(), m.history_bytes(),
      m.next_end_ms(), leased,   m.pending_vectors(),       parts.feed.bytes()};
}

} // namespace

std::optional<std::string> key_history::committed(const std::vector<entry>& entries, std::int64_t now_ms) {
  if (!records_) return std::nullopt;
  for (auto& e : entries)
    if (e.index == machine_.applied() + 1 && !note(e, now_ms))
      return "atomicity: entry " + std::to_string(e.index.value) + " was refused, but has changed the state";
  return std::nullopt;
}

bool key_history::note(const entry& e, std::int64_t now_ms) {
  const auto before = machine_.revision();
  const auto accounts = accounts_of(machine_);
  if (machine_.apply(e).code != outcome::applied) return accounts_of(machine_) == accounts;
  if (machine_.revision() == before) return true;
  while (!machine_.prepare_events(before, std::numeric_limits<std::size_t>::max())) {
  }
  for (auto& events : machine_.events_after(before, std::numeric_limits<std::size_t>::max()).events) {
    for (auto& change : events.changes)
      if (change.what == key_event::kind::put)
        removed_.erase(change.now.key);
      else
        removed_[change.now.key] = {events.revision, e.term, now_ms};
    events_.push_back(std::move(events));
  }
  return true;
}

std::vector<revision_events> key_history::seen_by(const watch_request& w, revision_t from,
                                                  revision_t upto) const {
  std::vector<revision_events> out;
  for (auto next = std::ranges::lower_bound(events_, from, {}, &revision_events::revision);
       next != events_.end() && next->revision <= upto; ++next) {
    revision_events seen{next->revision, {}};
    for (auto& e : next->changes)
      if (watches(w, e.now.key)) seen.changes.push_back(as_asked(e, w));
    if (!seen.changes.empty()) out.push_back(std::move(seen));
  }
  return out;
}

std::vector<key_value> key_history::values_of(const watch_request& w, revision_t at) const {
  std::map<std::string, key_value> values;
  for (auto& events : events_) {
    if (events.revision > at) break;
    for (auto& e : events.changes) {
      if (!watches(w, e.now.key)) continue;
      if (e.what == key_event::kind::put)
        values[e.now.key] = e.now;
      else
        values.erase(e.now.key);
    }
  }
  std::vector<key_value> out;
  for (auto& [key, value] : values)
    out.push_back(value);
  return out;
}

const key_history::removal* key_history::removal_of(const std::string& key) const {
  auto found = removed_.find(key);
  return found == removed_.end() ? nullptr : &found->second;
}

} // namespace troupe::simulation
