// The watches of a node: every watcher sees each change of its keys once and in order, however it asks.

#include "tests/actors/watch_table_fixture.hpp"
#include "tests/unverified_token.hpp"

namespace troupe::test::watch_table_tests {
namespace {

TEST(watch_table, answers_when_a_watched_key_changes) {
  watched_state s;
  s.d.apply(putting("user/1", "a"));
  s.ask(1, prefix_watch("user/", 2));
  s.ask(2, key_watch("user/1", 2));
  s.ask(3, prefix_watch("order/", 2));
  s.settle();
  s.d.apply(putting("other", "x"));
  s.settle();
  EXPECT_TRUE(s.answers.empty());
  s.d.apply(putting("user/1", "b"));
  s.d.apply(putting("user/2", "c"));
  s.settle();
  auto all = s.answer(1);
  EXPECT_EQ(keys_in(all), (names{"user/1", "user/2"}));
  EXPECT_EQ(all->revision.value, 4u);
  EXPECT_EQ(all->events->at(0).changes.at(0).now.value.view(), "b");
  EXPECT_FALSE(all->events->at(0).changes.at(0).before) << "nobody asked for it";
  EXPECT_EQ(keys_in(s.answer(2)), names{"user/1"});
  EXPECT_FALSE(s.answer(3));
}

TEST(watch_table, begins_in_the_past_and_says_when_that_is_gone) {
  watched_state s;
  for (auto* value : {"a", "b", "c"})
    s.d.apply(putting("k", value));
  s.ask(1, key_watch("k", 2));
  s.settle();
  auto r = s.answer(1);
  ASSERT_EQ(keys_in(r), (names{"k", "k"}));
  EXPECT_EQ(r->revision.value, 3u);
  s.d.apply(storage::testing::compacting(2));
  s.ask(2, key_watch("k", 2));
  s.ask(3, key_watch("k", 3));
  s.tick_to(60'000); // the recent events are forgotten, since nobody watched
  s.settle();
  s.ask(4, key_watch("k", 2));
  s.settle();
  EXPECT_EQ(s.answer(4)->code, watch_outcome::compacted);
  EXPECT_EQ(keys_in(s.answer(3)), names{"k"});
}

TEST(watch_table, a_watch_that_comes_while_later_events_are_read_waits_for_its_own) {
  watched_state s;
  for (auto* value : {"a", "b", "c"})
    s.d.apply(putting("k", value));
  s.ask(1, key_watch("k", 3));
  s.give_past();
  s.ask(2, key_watch("k", 1));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(1)), names{"k"});
  EXPECT_EQ(keys_in(s.answer(2)), (names{"k", "k", "k"}));
}

TEST(watch_table, a_watch_that_comes_while_events_of_other_keys_are_read_waits_for_its_own) {
  watched_state s;
  for (auto* key : {"a", "b"})
    s.d.apply(putting(key, "v"));
  s.ask(1, key_watch("a", 1));
  s.give_past();
  s.ask(2, key_watch("b", 1));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(1)), names{"a"});
  EXPECT_EQ(keys_in(s.answer(2)), names{"b"});
}

TEST(watch_table, a_new_watch_gets_the_events_that_were_skipped_before_it_came) {
  watched_state s;
  s.ask(1, key_watch("idle", 1), 60'000);
  s.settle();
  s.tick_to(200);
  s.tick_to(500);
  ASSERT_TRUE(s.table.new_keys_wanted());
  s.d.apply(putting("k", "v"));
  s.settle();
  s.ask(2, key_watch("k", 1));
  EXPECT_FALSE(s.table.new_keys_wanted());
  s.settle();
  EXPECT_EQ(keys_in(s.answer(2)), names{"k"});
}

TEST(watch_table, a_watcher_that_pauses_for_seconds_outlives_a_compaction) {
  watched_state s;
  s.ask(1, key_watch("k", 1), 60'000);
  s.settle();
  s.tick_to(200);
  s.tick_to(500);
  ASSERT_TRUE(s.table.new_keys_wanted());
  s.d.apply(putting("k", "a"));
  s.settle();
  ASSERT_TRUE(s.answer(1));
  s.d.apply(putting("k", "b"));
  s.d.apply(storage::testing::compacting(2));
  s.settle();
  s.tick_to(2'500);
  s.tick_to(9'000);
  s.ask(2, key_watch("k", 2));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(2)), names{"k"});
}

TEST(watch_table, an_answer_without_events_says_where_to_go_on) {
  watched_state s;
  s.d.apply(putting("a", "1"));
  s.ask(1, key_watch("b", 2), 500);
  auto now = key_watch("b", 2);
  now.wait = false;
  s.ask(2, now);
  s.settle();
  EXPECT_EQ(s.answer(2)->revision.value, 1u);
  s.d.apply(putting("a", "2"));
  s.d.apply(putting("a", "3"));
  s.settle();
  s.tick_to(200);
  EXPECT_FALSE(s.answer(1));
  s.tick_to(700);
  auto r = s.answer(1);
  ASSERT_TRUE(r);
  EXPECT_EQ(r->revision.value, 3u);
  EXPECT_FALSE(r->events);
}

TEST(watch_table, a_revision_of_the_future_is_waited_for) {
  watched_state s;
  s.ask(1, key_watch("k", 3));
  s.settle();
  for (auto* value : {"1", "2", "3"})
    s.d.apply(putting("k", value));
  s.settle();
  auto r = s.answer(1);
  ASSERT_EQ(keys_in(r), names{"k"});
  EXPECT_EQ(r->events->at(0).revision.value, 3u);
}

TEST(watch_table, shows_values_and_what_was_before_as_asked) {
  watched_state s;
  auto both = key_watch("k", 1);
  both.previous = true;
  auto keys_only = both;
  keys_only.values = false;
  s.ask(1, both);
  s.ask(2, keys_only);
  s.settle();
  s.d.apply(putting("k", "old"));
  s.settle();
  EXPECT_FALSE(s.answer(1)->events->at(0).changes.at(0).before);
  s.answer(2);
  both.from = keys_only.from = revision_t{2};
  s.ask(1, both);
  s.ask(2, keys_only);
  s.d.apply(putting("k", "new"));
  s.settle();
  auto full = s.answer(1)->events->at(0).changes.at(0);
  EXPECT_EQ(full.now.value.view(), "new");
  EXPECT_EQ(full.before->value.view(), "old");
  auto bare = s.answer(2)->events->at(0).changes.at(0);
  EXPECT_TRUE(bare.now.value.empty());
  EXPECT_TRUE(bare.before->value.empty());
}

TEST(watch_table, watchers_of_the_same_keys_share_their_events) {
  watched_state s;
  for (std::uint64_t id = 1; id <= 3; ++id)
    s.ask(id, prefix_watch("", 1));
  s.settle();
  s.d.apply(putting("k", "v"));
  s.settle();
  auto first = s.answer(1);
  EXPECT_EQ(s.answer(2)->events, first->events);
  s.d.apply(putting("k", "w"));
  s.settle();
  // One that asks later for the same gets the same.
  s.ask(4, prefix_watch("", 1));
  EXPECT_EQ(s.answer(4)->events, first->events);
}

TEST(watch_table, forgets_everything_when_nobody_watches) {
  watched_state s;
  s.ask(1, prefix_watch("", 1), 100);
  s.settle();
  EXPECT_TRUE(s.table.new_events_wanted());
  s.tick_to(200);
  s.tick_to(300);
  EXPECT_EQ(s.table.size(), 0u);
  s.tick_to(20'000);
  EXPECT_FALSE(s.table.new_events_wanted());
}

TEST(watch_table, revision_0_is_the_beginning) {
  watched_state s;
  s.d.apply(putting("k", "v"));
  s.ask(1, key_watch("k", 0));
  ASSERT_EQ(s.table.past_events_wanted(), revision_t{0});
  s.settle();
  EXPECT_EQ(keys_in(s.answer(1)), names{"k"});
}

TEST(watch_table, groups_are_limited_and_go_soon_after_their_last_watch) {
  watched_state s{{.group_bytes_max = 2'500}};
  s.ask(1, key_watch("a", 1), 60'000);
  s.ask(2, key_watch("b", 1), 100);
  EXPECT_FALSE(s.table.add({{}, 3, key_watch("c", 1), {}}));
  s.ask(4, key_watch("a", 1));
  for (std::int64_t ms : {200, 400, 2'000})
    s.tick_to(ms);
  s.ask(3, key_watch("c", 1));
}

TEST(watch_table, the_party_with_the_most_groups_makes_room_for_another) {
  watched_state s{{.group_bytes_max = 3'500}};
  for (const auto* key : {"a", "b", "c"})
    s.ask(static_cast<std::uint64_t>(*key), key_watch(key, 1));
  s.settle();
  EXPECT_TRUE(s.table.add({{}, 1, key_watch("d", 1), {s.now_ms, 1'000}}, party_id{7}));
  EXPECT_EQ(s.answer('a').value().revision.value, 0U);
  EXPECT_FALSE(s.table.add({{}, 2, key_watch("a", 1), {}}));
  s.d.apply(putting("d", "v"));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(1)), names{"d"});
}

TEST(watch_table, the_party_with_the_most_watches_makes_room_for_another) {
  watched_state s{{.watches_max = 4}};
  for (std::uint64_t id = 1; id <= 4; ++id)
    s.ask(id, key_watch("a", 1));
  s.settle();
  const auto add = [&](std::uint64_t id, party_id party) {
    return s.table.add({{}, id, key_watch("b", 1), {s.now_ms, 1'000}}, party);
  };
  EXPECT_FALSE(add(5, {}));
  EXPECT_TRUE(add(6, party_id{7}));
  EXPECT_TRUE(add(7, party_id{7}));
  EXPECT_FALSE(add(8, party_id{7})) << "both have as many now";
  EXPECT_EQ(s.answers.size(), 2U);
  s.d.apply(putting("b", "v"));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(6)), names{"b"});
}

TEST(watch_table, a_token_sees_the_values_that_fail_its_filter_as_absent) {
  watched_state s;
  for (const auto* value : {R"({"team":1})", R"({"team":2,"n":1})", R"({"team":2,"n":2})",
                            R"({"team":1,"n":2})", R"({"team":1,"n":3})"})
    s.d.apply(command_of({{}, {put_of("k", value, media_type::json)}, {}}));
  s.d.apply(deleting("k"));
  const auto seen_with = [&](const std::string& filter) {
    auto asked = key_watch("k", 1);
    asked.previous = true;
    asked.filter = filter;
    EXPECT_TRUE(s.table.add({{}, 1, asked, {s.now_ms, 1'000}, tenant({""}, "team=2")}));
    s.settle();
    names seen;
    const auto events = s.answer(1).value().events;
    for (const auto& one : *events)
      for (const auto& e : one.changes)
        seen.push_back(std::string{e.before ? e.before->value.view() : "none"} + " " +
                       std::string{e.what == key_event::kind::put ? "" : "deleted"} +
                       std::string{e.now.value.view()});
    return seen;
  };
  const names all{R"(none {"team":2,"n":1})", R"({"team":2,"n":1} {"team":2,"n":2})",
                  R"({"team":2,"n":2} deleted)"};
  EXPECT_EQ(seen_with(""), all);
  EXPECT_EQ(seen_with("n>=2"), (names{all[1], all[2]}));
}

TEST(watch_table, recent_events_are_read_in_steps) {
  watched_state s{{.step_bytes = 1}};
  s.ask(1, key_watch("other", 1));
  s.settle();
  for (auto* key : {"a", "a", "b"})
    s.d.apply(putting(key, "v"));
  s.settle();
  s.ask(2, key_watch("b", 1));
  for (int step = 0; step < 2; ++step) {
    ASSERT_TRUE(s.table.catches_up());
    s.table.catch_up();
  }
  EXPECT_EQ(keys_in(s.answer(2)), names{"b"});
}

TEST(watch_table, events_are_not_copied_for_all_groups_at_once) {
  watched_state s{{.copy_bytes_max = 1}};
  for (std::uint64_t length = 0; length < 3; ++length)
    s.ask(length, prefix_watch(std::string(length, 'k'), 1));
  s.settle();
  s.d.apply(putting("kk", "v"));
  s.settle();
  for (std::size_t answered = 1; answered <= 3; ++answered, s.table.catch_up())
    EXPECT_EQ(s.answers.size(), answered);
}

TEST(watch_table, a_revision_that_is_too_large_is_named_to_those_who_want_its_values) {
  watched_state s{{.revision_bytes_max = 10}};
  for (auto* value : {"small", "this is too large", "small"})
    s.d.apply(putting("k", value));
  auto keys_only = key_watch("k", 1);
  keys_only.values = false;
  s.ask(0, keys_only);
  for (std::uint64_t from : {1, 2, 3})
    s.ask(from, key_watch("k", from));
  s.settle();
  EXPECT_EQ(keys_in(s.answer(0)).size(), 3u);
  for (std::uint64_t from : {1, 2, 3}) {
    const auto r = s.answer(from);
    EXPECT_EQ(r->code, from == 2 ? watch_outcome::compacted : watch_outcome::ok);
    EXPECT_EQ(r->revision.value, from);
  }
}

/// A watcher that follows one selection, and may be slow.
struct follower {
  watch_request what;
  std::uint64_t seen = 0; ///< revision
  bool asking = false;
  std::vector<std::pair<std::uint64_t, std::string>> events;
};

TEST(watch_table, every_watcher_sees_the_whole_history_once) {
  std::mt19937_64 random{test_seed()};
  auto below = [&](std::uint64_t n) { return random() % n; };
  const std::vector<std::string> keys{"a", "a/1", "a/2", "ab", "b", "b/1", "b/22", "c"};
  watch_limits limits;
  limits.recent_bytes_max = 3'000;
  limits.step_bytes = 500;
  limits.copy_bytes_max = 1'000;
  watched_state s{limits};
  std::vector<follower> followers;
  for (auto& key : keys) {
    followers.push_back({prefix_watch(key, 1), 0, false, {}});
    followers.push_back({key_watch(key, 1), 0, false, {}});
  }
  auto range = prefix_watch("", 1);
  range.start = "a/1";
  range.end = "b/1";
  followers.push_back({range, 0, false, {}});

  std::vector<std::vector<std::string>> history{{}}; // changed keys by revision
  const auto is_behind = [&](auto& f) { return f.seen < s.d.m.revision().value; };
  for (int step = 0; step < 4'000 || std::ranges::any_of(followers, is_behind); ++step) {
    if (step < 3'000 && below(2) == 0) {
      transaction t;
      std::set<std::string> changed;
      for (auto n = 1 + below(3); n > 0; --n) {
        auto& key = *changed.insert(keys[below(keys.size())]).first;
        t.success.push_back(storage::testing::put_of(key, std::to_string(step)));
      }
      s.d.apply(command_of(t));
      history.emplace_back(changed.begin(), changed.end());
    }
    if (below(3) == 0) s.give_new(below(300));
    if (below(3) == 0) s.give_past(below(300));
    s.table.catch_up();
    if (below(50) == 0) s.tick_to(s.now_ms + static_cast<std::int64_t>(below(3'000)));
    for (std::uint64_t i = 0; i < followers.size(); ++i) {
      auto& f = followers[i];
      if (auto r = s.answer(i)) {
        ASSERT_EQ(r->code, watch_outcome::ok);
        if (r->events)
          for (auto& events : *r->events)
            for (auto& e : events.changes)
              f.events.emplace_back(events.revision.value, e.now.key);
        ASSERT_GE(r->revision.value, f.seen);
        f.seen = r->revision.value;
        f.asking = false;
      }
      const bool more = step < 3'000 || f.seen < s.d.m.revision().value;
      if (f.asking || !more || below(10) != 0) continue;
      f.what.from = revision_t{f.seen + 1};
      s.ask(i, f.what, static_cast<std::int64_t>(below(2'000)));
      f.asking = true;
    }
    ASSERT_LT(step, 100'000);
    if (step >= 4'000) s.tick_to(s.now_ms + 100);
  }
  for (auto& f : followers) {
    ASSERT_EQ(f.seen, s.d.m.revision().value);
    std::vector<std::pair<std::uint64_t, std::string>> expected;
    for (std::uint64_t at = 1; at < history.size(); ++at)
      for (auto& key : history[at])
        if (key >= f.what.start && (f.what.end.empty() || key < f.what.end)) expected.emplace_back(at, key);
    ASSERT_EQ(f.events, expected) << f.what.start;
  }
}

} // namespace
} // namespace troupe::test::watch_table_tests
