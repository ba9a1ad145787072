// The effects of single entries on the state.

#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::state_apply_tests {
namespace {

TEST(state_apply, only_what_changes_keys_takes_a_revision) {
  driver d;
  EXPECT_EQ(d.apply(putting("k", "v")).revision.value, 1u);
  EXPECT_EQ(d.apply(deleting("absent")).revision.value, 1u);
  EXPECT_EQ(d.apply(command_of({{}, {get_operation{"k"}}, {}})).revision.value, 1u);
  EXPECT_EQ(d.apply(command_of({{{"k", {}, {}, {}, 0}}, {put_of("k", "w")}, {}})).revision.value, 1u);
  EXPECT_EQ(d.apply({{}, {}, open_session{}}).revision.value, 1u);
  EXPECT_EQ(d.apply(compacting(1)).revision.value, 1u);
  d.m.apply(d.next(entry_kind::noop, {}));
  EXPECT_EQ(d.m.revision().value, 1u);
  // Writing the same value again takes a revision.
  EXPECT_EQ(d.apply(putting("k", "v")).revision.value, 2u);
  // So does a transaction that deletes the key it has created.
  auto undone = command_of({{}, {put_of("new", "v"), delete_operation{"new"}}, {}});
  EXPECT_EQ(d.apply(undone).revision.value, 3u);
  EXPECT_EQ(d.m.keys(), 1u);
  EXPECT_EQ(d.m.applied().value, 9u);
}

TEST(state_apply, operations_see_those_before_them_and_share_a_revision) {
  driver d;
  d.apply(putting("a", "old"));
  auto r = d.apply(command_of(
      {{},
       {get_operation{"a"}, put_of("a", "1"), get_operation{"a"}, put_of("a", "2"), delete_operation{"a"},
        get_operation{"a"}, put_of("a", "3"), put_of("b", "4"), get_operation{"a"}},
       {}}));
  key_value old{"a", blob{"old"}, media_type::bytes, revision_t{1}, revision_t{1}, 1};
  key_value one{"a", blob{"1"}, media_type::bytes, revision_t{1}, revision_t{2}, 2};
  key_value three{"a", blob{"3"}, media_type::bytes, revision_t{2}, revision_t{2}, 1};
  EXPECT_EQ(r.results,
            (std::vector<operation_result>{get_result{old}, put_result{false}, get_result{one},
                                           put_result{false}, delete_result{true}, get_result{},
                                           put_result{true}, put_result{true}, get_result{three}}));
  EXPECT_EQ(r.revision.value, 2u);
  EXPECT_EQ(d.get("a", revision_t{1}), "old");
  EXPECT_EQ(d.get("b"), "4");
}

TEST(state_apply, reads_distinguish_compacted_and_future_revisions) {
  driver d;
  for (int i = 0; i < 5; ++i)
    d.apply(putting("k", std::to_string(i)));
  d.apply(compacting(3));
  auto r = d.m.run(get_query{"k", revision_t{2}});
  EXPECT_EQ(r.code, query_outcome::compacted);
  EXPECT_EQ(r.compacted.value, 3u);
  EXPECT_EQ(d.m.run(get_query{"k", revision_t{6}}).code, query_outcome::future);
  EXPECT_EQ(d.get("k", revision_t{3}), "2");
  // compacted() never decreases and never exceeds revision().
  d.apply(compacting(1));
  EXPECT_EQ(d.m.compacted().value, 3u);
  d.apply(compacting(100));
  EXPECT_EQ(d.m.compacted().value, 5u);
  EXPECT_EQ(d.get("k"), "4");
}

TEST(state_apply, malformed_commands_are_refused_alike_everywhere) {
  driver d;
  d.apply(putting("k", "v"));
  for (auto bytes : {std::string_view{}, std::string_view{"\x02"}, std::string_view{"\x01\x00", 2}}) {
    auto r = d.m.apply(d.next(entry_kind::command, blob{bytes}));
    EXPECT_EQ(r.code, outcome::malformed);
    EXPECT_EQ(r.revision.value, 1u);
  }
  EXPECT_EQ(d.m.applied().value, 4u);
}

TEST(state_apply, membership_is_remembered) {
  driver d;
  membership members{cluster_id{1, 2}, {{node_id{"n1"}, storage_id{3, 4}, "h:1", "h:2", true}}};
  EXPECT_EQ(d.m.apply(d.next(entry_kind::membership, blob{encode(members)})), command_result{});
  EXPECT_EQ(d.m.members(), members);
  EXPECT_EQ(d.m.apply(d.next(entry_kind::membership, blob{"?"})).code, outcome::malformed);
  EXPECT_EQ(d.m.members(), members);
  auto copy = copy_of(d.m);
  ASSERT_TRUE(copy);
  EXPECT_EQ(copy->members(), members);
  EXPECT_EQ(copy->applied(), d.m.applied());
  EXPECT_EQ(copy->leader_time_ms(), d.time_ms);
}

TEST(state_apply, results_above_the_limit_are_omitted) {
  driver d;
  d.apply(putting("big", std::string(limits::result_bytes_max / 2, 'v')));
  auto gets = [](std::size_t n) {
    transaction t{{}, {put_of("k", "v")}, {}};
    t.success.resize(1 + n, get_operation{"big"});
    return command_of(std::move(t));
  };
  auto two = d.apply(gets(1));
  EXPECT_FALSE(two.truncated);
  EXPECT_EQ(two.results.size(), 2u);
  auto many = d.apply(gets(99'000));
  EXPECT_TRUE(many.truncated && many.results.empty() && many.succeeded);
  EXPECT_EQ(many.revision.value, 3u);
}

TEST(state_apply, entries_out_of_order_stop_the_process) {
  driver d;
  d.apply(putting("k", "v"));
  auto e = d.next(entry_kind::noop, {});
  e.index = e.index + 1;
  EXPECT_DEATH(d.m.apply(e), "in order");
  e = d.next(entry_kind::noop, {});
  e.term = term_t{0};
  EXPECT_DEATH(d.m.apply(e), "never go back");
}

TEST(state_history, counts_what_compaction_would_free) {
  std::mt19937_64 random{test_seed()};
  driver d;
  auto values = [&] {
    std::uint64_t bytes = 0;
    range_query all;
    all.limit = 1'000;
    all.bytes_max = 1u << 30;
    for (auto& item : d.m.run(all).items)
      bytes += 64 + item.key.size() + item.value.size();
    return bytes;
  };
  std::uint64_t ever = 0;
  for (int step = 0; step < 3'000; ++step) {
    transaction t;
    for (auto n = random() % 4; n > 0; --n) {
      auto key = std::string(1 + random() % 30, 'k') + std::to_string(random() % 20);
      if (random() % 3 == 0)
        t.success.push_back(delete_operation{key});
      else
        t.success.push_back(put_of(key, std::string(random() % 100, 'v')));
    }
    d.apply(command_of(t));
    ASSERT_EQ(d.m.history_bytes(), d.m.logical_bytes() - values()) << step;
    // The bytes of a key move from history back to the newest values when the key is created again.
    ASSERT_GE(d.m.history_bytes_ever() + 4 * 32, ever) << step;
    ever = d.m.history_bytes_ever();
    if (random() % 50 != 0) continue;
    d.apply(compacting(d.m.revision().value - random() % 10));
    d.m.compact_some(random() % 100);
    ASSERT_EQ(d.m.history_bytes_ever(), ever) << "also what was freed";
  }
  EXPECT_EQ(copy_of(d.m)->history_bytes(), copy_of(d.m)->history_bytes_ever());
  d.apply(compacting(d.m.revision().value));
  while (d.m.compact_some(1'000)) {
  }
  EXPECT_EQ(d.m.history_bytes(), 0u);
  EXPECT_EQ(d.m.logical_bytes(), values());
}

TEST(state_read_views, are_limited_in_number_and_closed_by_their_destructor) {
  driver d;
  d.apply(putting("k", "v"));
  std::vector<read_view> read_views;
  for (std::size_t i = 0; i < read_views_max; ++i)
    read_views.push_back(*open_read_view(d.m, 0));
  EXPECT_FALSE(open_read_view(d.m, 0));
  EXPECT_EQ(digest_of(d.m).size(), 32u);
  read_views.pop_back();
  EXPECT_TRUE(open_read_view(d.m, 0));
  EXPECT_EQ(d.m.read_views(), read_views_max - 1);
  auto moved = std::move(read_views.back());
  read_views.clear();
  EXPECT_EQ(d.m.read_views(), 1u);
}

TEST(state_read_views, keep_versions_from_compaction_while_they_are_open) {
  driver d;
  for (int i = 0; i < 100; ++i)
    d.apply(putting("k", std::to_string(i)));
  auto held = open_read_view(d.m, 0);
  d.apply(compacting(100));
  EXPECT_FALSE(d.m.compact_some(1000));
  EXPECT_EQ(d.m.run(get_query{"k", revision_t{50}}).code, query_outcome::compacted);
  EXPECT_EQ(held->run(get_query{"k", revision_t{50}}).items.at(0).value.view(), "49");
  auto before = d.m.logical_bytes();
  held.reset();
  EXPECT_TRUE(d.m.compact_some(10));
  EXPECT_FALSE(d.m.compact_some(1000));
  EXPECT_LT(d.m.logical_bytes() * 50, before);
}

TEST(state_read_views, outlive_the_state_machine) {
  std::optional<read_view> held;
  {
    driver d;
    d.apply(putting("k", "v"));
    held = open_read_view(d.m, 7);
  }
  EXPECT_EQ(held->run(get_query{"k", {}}).items.size(), 1u);
  EXPECT_TRUE(restore(held->meta(), chunks_of(*held)));
}

TEST(state_read_views, skip_many_newer_keys_in_bounded_steps) {
  driver d;
  d.apply(putting("a", "first"));
  d.apply(putting("z", "last"));
  auto digest = digest_of(d.m);
  auto held = *open_read_view(d.m, 0);
  for (int i = 0; i < 50'000; ++i)
    d.apply(putting("k" + std::to_string(i), "v"));
  auto chunks = chunks_of(held);
  EXPECT_GE(chunks.size(), 3u);
  auto restored = restore(held.meta(), chunks);
  ASSERT_TRUE(restored) << restored.error().detail;
  EXPECT_EQ(digest_of(*restored), digest);
}

} // namespace
} // namespace troupe::storage::testing::state_apply_tests
