#pragma once

#include "actors/watch/watch_table.hpp"
#include "command/query.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <map>

namespace troupe::test::watch_table_tests {

using storage::testing::command_of;
using storage::testing::deleting;
using storage::testing::driver;
using storage::testing::put_of;
using storage::testing::putting;

inline watch_request prefix_watch(std::string prefix, std::uint64_t from) {
  watch_request w;
  w.end = prefix_end(prefix);
  w.start = std::move(prefix);
  w.from = revision_t{from};
  return w;
}
inline watch_request key_watch(const std::string& key, std::uint64_t from) {
  auto w = prefix_watch(key, from);
  w.end = key + std::string(1, '\0');
  return w;
}

/// A table and the state whose events it is given when it asks for them.
struct watched_state {
  explicit watched_state(watch_limits limits = {})
      : table(limits, {},
              [this](const waiting_watch& w, watch_result r) { answers.emplace(w.id, std::move(r)); }) {}

  void ask(std::uint64_t id, watch_request what, std::int64_t timeout_ms = 1'000) {
    EXPECT_TRUE(table.add({{}, id, std::move(what), {now_ms, timeout_ms}}));
  }
  /// Gives the table the events that it wants now; at most `bytes_max` at a time.
  void give_new(std::size_t bytes_max = SIZE_MAX) {
    auto after = table.new_events_wanted();
    if (after && *after < d.m.revision())
      table.new_events(events_after(*after, bytes_max, table.new_keys_wanted().get()));
    d.m.keep_for_watchers(table.new_events_wanted());
  }
  /// Reads the past events that the table wants, or gives it those that were read: it may change in between.
  void give_past(std::size_t bytes_max = SIZE_MAX) {
    if (auto read = std::exchange(past, std::nullopt)) {
      table.past_events(read->first, past_keys, read->second);
    } else if (auto after = table.past_events_wanted()) {
      past_keys = table.past_keys_wanted();
      past.emplace(*after, events_after(*after, bytes_max, &past_keys));
    }
  }
  void settle() {
    while (table.past_events_wanted())
      give_past();
    for (auto after = table.new_events_wanted(); after && *after < d.m.revision();
         after = table.new_events_wanted())
      give_new();
  }
  storage::event_batch events_after(revision_t after, std::size_t bytes_max, const key_ranges* keys) {
    while (!d.m.prepare_events(after, 100)) {
    }
    return d.m.events_after(after, bytes_max, keys);
  }
  void tick_to(std::int64_t ms) {
    now_ms = ms;
    table.time_passed(ms);
  }
  std::optional<watch_result> answer(std::uint64_t id) {
    auto found = answers.extract(id);
    return found ? std::optional{std::move(found.mapped())} : std::nullopt;
  }

  driver d;
  std::int64_t now_ms = 100;
  std::map<std::uint64_t, watch_result> answers;
  watch_table table;
  std::optional<std::pair<revision_t, storage::event_batch>> past; ///< on their way to the table
  key_ranges past_keys;
};

inline std::vector<std::string> keys_in(const std::optional<watch_result>& r) {
  std::vector<std::string> out;
  if (r && r->events)
    for (auto& events : *r->events)
      for (auto& e : events.changes)
        out.push_back(e.now.key);
  return out;
}
using names = std::vector<std::string>;

} // namespace troupe::test::watch_table_tests
