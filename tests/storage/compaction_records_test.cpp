// What the state remembers of compacted history, and the holds that keep a revision readable.

#include "storage/snapshots/state_hash.hpp"
#include "storage/state/deletion_summary.hpp"
#include "storage/state/history_hold.hpp"
#include "storage/state/key_space.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::compaction_records_tests {
namespace {

driver at_level(feature_level level = levels::compaction_records) {
  driver d;
  d.apply({{}, {}, raise_feature_level{level}});
  return d;
}
command compacting_before(std::uint64_t revision) {
  return {{}, {}, compact_history{revision_t{revision}, true, true}};
}
void free_all(state_machine& m) {
  while (m.compact_some(1'000)) {
  }
}

TEST(compaction_records, a_clients_compaction_is_recorded_and_keeps_the_changes_of_its_revision) {
  auto d = at_level();
  for (int i = 0; i < 5; ++i)
    d.apply(putting("k", "v"));
  EXPECT_EQ(d.apply(compacting_before(6)).code, outcome::revision_in_future);
  EXPECT_EQ(d.apply(compacting_before(3)).code, outcome::applied);
  EXPECT_EQ(d.m.compacted().value, 2u);
  EXPECT_EQ(d.apply(compacting_before(3)).code, outcome::revision_compacted);
  d.apply(compacting(5));
  EXPECT_EQ(d.apply(compacting_before(4)).code, outcome::applied)
      << "the node's own compaction does not count";
  EXPECT_EQ(copy_of(d.m)->run(get_query{"k", {}}).compacted_by_client.value, 4u);
}

TEST(compaction_records, a_clients_compaction_also_removes_the_values_that_its_revision_replaced) {
  for (const auto level : {levels::sealed_compactions - 1, levels::sealed_compactions}) {
    const bool kept = level < levels::sealed_compactions;
    auto d = at_level(level);
    d.apply(putting("k", "secret"));
    d.apply(deleting("k"));
    d.m.keep_for_watchers(revision_t{1});
    d.apply(compacting_before(2));
    d.apply({{}, {}, raise_feature_level{levels::sealed_compactions}});
    const auto event = [](state_machine& m) {
      while (!m.prepare_events(revision_t{1}, 100)) {
      }
      return m.events_after(revision_t{1}, 1'000).events.at(0).changes.at(0);
    };
    EXPECT_TRUE(event(d.m).before) << "for those who watch already";
    d.m.keep_for_watchers(revision_t{2});
    auto copy = copy_of(d.m, 1).value();
    EXPECT_EQ(digest_of(copy), digest_of(d.m));
    for (auto* m : {&d.m, &copy}) {
      EXPECT_EQ(open_read_view(*m, 0)->next_chunk().find("secret") != std::string::npos, kept);
      EXPECT_EQ(m->run(get_query{"k", revision_t{1}}).code == query_outcome::ok, kept);
      EXPECT_EQ(m->run(versions_query{"k", {}}).items.empty(), !kept);
      EXPECT_EQ(event(*m).before.has_value(), kept);
    }
  }
}

TEST(compaction_records, a_skip_raises_the_revision_and_leaves_the_keys) {
  auto d = at_level(levels::revision_skips);
  d.apply(putting("k", "old"));
  d.apply(putting("k", "v"));
  EXPECT_EQ(d.apply({{}, {}, skip_to_revision{skip_to_revision::revision_max}}).revision,
            skip_to_revision::revision_max);
  const auto written = d.apply(putting("l", "v")).revision;
  EXPECT_EQ(written, skip_to_revision::revision_max + 1);
  EXPECT_EQ(d.apply({{}, {}, skip_to_revision{revision_t{5}}}).revision, written);
  EXPECT_EQ(d.m.run(get_query{"k", revision_t{2}}).code, query_outcome::compacted);
  EXPECT_EQ(d.m.events_after(written - 1, 1'000).events.at(0).revision, written);
  const auto copy = copy_of(d.m).value();
  EXPECT_EQ(copy.run(get_query{"k", {}}).items.at(0).mod_revision.value, 2u);
  EXPECT_EQ(digest_of(copy), digest_of(d.m));
  EXPECT_FALSE(decode_command(encode_command({{}, {}, skip_to_revision{written}}).view()));
}

TEST(compaction_records, compacted_writes_are_recorded_only_from_their_feature_level_on) {
  auto d = at_level(levels::compaction_records - 1);
  d.apply(putting("k", "v"));
  d.apply(deleting("k"));
  d.apply(compacting(2));
  EXPECT_FALSE(d.m.compacted_writes("a", "b"));
  driver restarted{*copy_of(d.m)};
  free_all(d.m);
  for (auto* one : {&d, &restarted}) {
    one->apply({{}, {}, raise_feature_level{levels::compaction_records}});
    EXPECT_EQ(one->m.compacted_writes("a", "b")->last_deletion.value, 2u);
  }
  EXPECT_EQ(digest_of(d.m), digest_of(restarted.m));
}

TEST(compaction_records, deletions_under_one_prefix_do_not_affect_the_summary_of_another) {
  deletion_summary summary;
  for (std::uint64_t n = 1; n <= 100'000; ++n)
    summary.add("/registry/events/default/" + std::to_string(n * 7919), revision_t{n});
  EXPECT_FALSE(summary.newest_in("/registry/pods/", "/registry/pods0"));
  EXPECT_FALSE(summary.newest_in("lock/1", std::string{"lock/1"} + '\0'));
  EXPECT_EQ(summary.newest_in("/registry/", "/registry0").value, 100'000u);
  EXPECT_EQ(summary.newest_in("a", "").value, 100'000u);
}

/// One machine frees at once, one never, and one is often replaced by its own snapshot.
TEST(compaction_records, the_bounds_cover_every_compacted_write_and_all_nodes_have_the_same_digest) {
  std::mt19937_64 random{test_seed()};
  const auto draw_key = [&] {
    std::string key;
    for (auto length = 1 + random() % 5; length > 0; --length)
      key += std::string_view{"ab/\0\xff", 5}[random() % 5];
    return key;
  };
  auto eager = at_level(), lazy = at_level(), restarted = at_level();
  std::vector<std::pair<std::string, revision_t>> writes;
  std::size_t proofs = 0;
  for (int step = 0; step < 1'500; ++step) {
    const auto before = eager.m.revision();
    const auto key = step > 0 && random() % 2 == 0 ? writes[random() % writes.size()].first : draw_key();
    const auto kind = step == 0 ? 0 : random() % 10;
    const auto next = kind < 5   ? putting(key, "v")
                      : kind < 9 ? deleting(key)
                                 : compacting(before.value - random() % 2);
    for (auto* d : {&eager, &lazy, &restarted})
      d->apply(next);
    if (eager.m.revision() > before) writes.emplace_back(key, eager.m.revision());
    free_all(eager.m);
    if (random() % 50 == 0) {
      restarted.m = *copy_of(restarted.m, 100);
      ASSERT_EQ(digest_of(eager.m), digest_of(lazy.m));
      ASSERT_EQ(digest_of(eager.m), digest_of(restarted.m));
    }
    const auto start = draw_key();
    const auto end = std::array{start + '\0', prefix_end(start), draw_key()}.at(random() % 3);
    revision_t last;
    for (const auto& [written, at] : writes)
      if (at <= eager.m.compacted() && written >= start && (end.empty() || written < end)) last = at;
    for (auto* d : {&eager, &lazy, &restarted}) {
      const auto bounds = d->m.compacted_writes(start, end).value();
      const auto newest = std::max(bounds.last_put, bounds.last_deletion);
      ASSERT_GE(newest, last) << "step " << step;
      proofs += newest == last ? 1 : 0;
    }
  }
  EXPECT_GT(proofs, 1'500u);
}

TEST(compaction_records, a_held_revision_is_read_after_its_compaction_and_freed_after_the_hold) {
  driver d;
  d.apply(putting("k", std::string(1'000, 'x')));
  {
    const history_hold hold{d.m, d.m.revision()};
    d.apply(deleting("k"));
    d.apply(compacting(2));
    free_all(d.m);
    EXPECT_EQ(hold.keys().range(range_query{}, hold.revision()).items.at(0).value.size(), 1'000u);
    EXPECT_EQ(d.m.read_views(), 0u);
  }
  free_all(d.m);
  EXPECT_EQ(d.m.logical_bytes(), 0u);
}

} // namespace
} // namespace troupe::storage::testing::compaction_records_tests
