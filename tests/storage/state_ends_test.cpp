// Keys that end and leases (command/key_end.hpp), where they meet other features of the state machine.

#include "base/entry_archive.hpp"
#include "command/limits.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <set>

namespace troupe::storage::testing::state_ends_tests {
namespace {

operation put_ending(std::string key, key_end end) {
  return put_operation{std::move(key), blob{"v"}, media_type::text, end};
}
command putting_ending(std::string key, key_end end) {
  return command_of({{}, {put_ending(std::move(key), end)}, {}});
}
command expiring(std::int64_t until_ms, std::vector<lease_id> leases = {}) {
  return {{}, {}, expire_keys{std::move(leases), until_ms, 1'000}};
}
command granting(std::uint64_t id) {
  return {{}, {}, grant_lease{lease_id{id}, 10'000}};
}

struct ends : ::testing::Test {
  void SetUp() override {
    d.time_ms = 1'000;
    d.apply({{}, {}, raise_feature_level{feature_level_newest}});
  }
  /// What is left of the key's time; none: it does not end by a time.
  std::optional<std::int64_t> left(const std::string& key) {
    auto r = d.m.run(get_query{key, {}}, d.time_ms);
    return r.ends.empty() || r.ends[0].lease ? std::nullopt : std::optional{r.ends[0].left_ms};
  }

  driver d;
};

TEST_F(ends, a_key_is_there_until_the_entry_that_removes_it) {
  d.apply(putting_ending("k", key_end::after(100)));
  EXPECT_EQ(left("k"), 100);
  EXPECT_EQ(d.m.next_end_ms(), 1'100);
  d.time_ms = 5'000;
  EXPECT_TRUE(d.get("k")) << "no read looks at a time";
  EXPECT_EQ(left("k"), 0);
  const auto before = d.m.revision();
  d.apply(expiring(1'099));
  EXPECT_TRUE(d.get("k"));
  EXPECT_EQ(d.m.revision(), before) << "nothing was due";
  d.apply(expiring(1'100));
  EXPECT_FALSE(d.get("k"));
  EXPECT_EQ(d.m.revision(), before + 1);
  EXPECT_TRUE(d.get("k", before));
  EXPECT_FALSE(d.m.next_end_ms());
}

/// The id that a new cluster chooses for its first lease.
lease_id first_lease(cluster_id cluster, feature_level level) {
  driver d;
  membership members;
  members.cluster = cluster;
  d.m.apply(d.next(entry_kind::membership, blob{encode(members)}));
  d.apply({{}, {}, raise_feature_level{level}});
  return std::get<lease_result>(d.apply(granting(0)).results.at(0)).id;
}

TEST(lease_ids, differ_between_clusters_and_fit_javascript) {
  std::set<lease_id> ids;
  for (const std::uint64_t bits : {std::uint64_t{1}, std::uint64_t{2}, std::uint64_t{1} << 53, UINT64_MAX}) {
    const auto id = first_lease({0, bits}, levels::unique_lease_ids);
    EXPECT_TRUE(ids.insert(id).second);
    EXPECT_GE(id.value, std::uint64_t{1} << 48);
    EXPECT_LT(id.value, std::uint64_t{1} << 53);
  }
}

TEST(lease_ids, are_log_indexes_below_their_level) {
  EXPECT_EQ(first_lease({7, 9}, levels::unique_lease_ids - 1), lease_id{3});
}

TEST_F(ends, no_entry_removes_a_key_before_its_own_time) {
  d.apply(putting_ending("k", key_end::after(100)));
  d.time_ms = 1'050;
  d.apply(expiring(1'000'000));
  EXPECT_TRUE(d.get("k"));
}

TEST_F(ends, a_log_time_far_ahead_does_not_overflow) {
  d.time_ms = std::numeric_limits<std::int64_t>::max() - 5;
  d.apply(putting_ending("k", key_end::after(100)));
  EXPECT_EQ(left("k"), 5);
}

TEST_F(ends, a_transaction_behind_the_removal_does_not_find_the_key) {
  d.apply(putting_ending("k", key_end::after(100)));
  d.time_ms = 2'000;
  d.apply(expiring(2'000));
  auto r = d.apply(command_of({{{"k", compare_target::exists, compare_op::equal, {}, 0}},
                               {put_of("k", "new"), get_operation{"k"}},
                               {}}));
  EXPECT_TRUE(r.succeeded);
  EXPECT_TRUE(std::get<put_result>(r.results.at(0)).created);
}

TEST_F(ends, a_repeated_request_gets_the_first_answer_and_renews_nothing) {
  auto c = putting_ending("k", key_end::after(100));
  c.idempotency = idempotency_stamp{"key", 1, 2};
  d.apply(c);
  d.time_ms = 1'050;
  EXPECT_TRUE(d.apply(c).replayed);
  EXPECT_EQ(left("k"), 50);
  auto lease = granting(0);
  lease.idempotency = idempotency_stamp{"lease", 1, 2};
  const auto id = std::get<lease_result>(d.apply(lease).results.at(0)).id;
  EXPECT_EQ(std::get<lease_result>(d.apply(lease).results.at(0)).id, id);
  EXPECT_EQ(d.m.leases().size(), 1u);
}

TEST_F(ends, a_put_decides_about_the_end_whatever_a_comparison_saw) {
  const compare there{"k", compare_target::exists, compare_op::equal, {}, 1};
  d.apply(putting_ending("k", key_end::after(100)));
  d.apply(command_of({{there}, {put_ending("k", key_end::kept())}, {}}));
  EXPECT_EQ(left("k"), 100);
  d.apply(command_of({{there}, {put_of("k", "v")}, {}}));
  EXPECT_FALSE(left("k"));
  d.apply(command_of({{}, {touch_operation{"k", key_end::after(7)}, touch_operation{"absent", {}}}, {}}));
  EXPECT_EQ(left("k"), 7);
  EXPECT_EQ(d.get("k"), "v");
  EXPECT_FALSE(d.get("absent"));
}

TEST_F(ends, a_counter_keeps_its_end) {
  d.apply(command_of({{}, {increment_operation{"n", 1, key_end::after(100)}}, {}}));
  d.time_ms = 1'040;
  d.apply(command_of({{}, {increment_operation{"n", 1}}, {}}));
  EXPECT_EQ(left("n"), 60);
  EXPECT_EQ(d.get("n"), "2");
}

TEST_F(ends, a_bulk_write_with_ends_and_leases_is_atomic) {
  d.apply(granting(7));
  auto bulk = [&](std::uint64_t lease) {
    return command_of({{},
                       {put_ending("a", key_end::after(100)), put_ending("b", key_end::with(lease_id{7})),
                        put_ending("c", key_end::with(lease_id{lease})), put_of("d", "v")},
                       {}});
  };
  const auto before = d.m.revision();
  EXPECT_EQ(d.apply(bulk(8)).code, outcome::lease_unknown);
  EXPECT_EQ(d.m.revision(), before);
  EXPECT_EQ(d.m.keys(), 0u);
  EXPECT_FALSE(d.m.next_end_ms());
  EXPECT_EQ(d.apply(bulk(7)).code, outcome::applied);
  EXPECT_EQ(d.m.leases().at(lease_id{7}).keys, 2u);
}

TEST_F(ends, all_keys_of_a_lease_go_at_one_revision) {
  d.apply(granting(7));
  for (auto* key : {"a", "b", "c"})
    d.apply(putting_ending(key, key_end::with(lease_id{7})));
  d.apply(putting("c", "it lasts now"));
  const auto before = d.m.revision();
  auto r = d.apply({{}, {}, revoke_lease{lease_id{7}}});
  EXPECT_EQ(std::get<lease_result>(r.results.at(0)).keys, 2u);
  EXPECT_EQ(d.m.revision(), before + 1);
  EXPECT_EQ(d.keys(range_query{}), std::vector<std::string>{"c"});
  EXPECT_EQ(d.apply({{}, {}, revoke_lease{lease_id{7}}}).code, outcome::lease_unknown);
  EXPECT_EQ(d.apply(putting_ending("d", key_end::with(lease_id{7}))).code, outcome::lease_unknown);
}

TEST_F(ends, a_lease_holds_a_limited_number_of_keys) {
  d.apply(granting(7));
  transaction t;
  for (std::size_t i = 0; i < limits::lease_keys_max; ++i) {
    t.success.push_back(put_ending("k" + std::to_string(i), key_end::with(lease_id{7})));
    if (t.success.size() == 50'000) {
      ASSERT_EQ(d.apply(command_of(std::exchange(t, {}))).code, outcome::applied);
    }
  }
  EXPECT_EQ(d.apply(putting_ending("more", key_end::with(lease_id{7}))).code, outcome::lease_full);
  EXPECT_EQ(d.apply(putting_ending("k5", key_end::with(lease_id{7}))).code, outcome::applied)
      << "it hangs there";
  const auto before = d.m.revision();
  d.apply(expiring(0, {lease_id{7}}));
  EXPECT_EQ(d.m.keys(), 0u) << "more than keys_max, since they belong together";
  EXPECT_EQ(d.m.revision(), before + 1);
}

TEST_F(ends, expired_keys_leave_the_index_at_their_revision) {
  d.apply(putting_ending("k", key_end::after(100)));
  const auto before = d.m.applied();
  d.time_ms = 2'000;
  d.apply(expiring(2'000));
  auto batch = d.m.changes_after({before}, SIZE_MAX);
  ASSERT_EQ(batch.items.size(), 1u);
  EXPECT_FALSE(batch.items[0].exists);
  EXPECT_EQ(batch.revision, d.m.revision());
}

TEST_F(ends, a_restored_cluster_has_the_leases_and_no_history) {
  d.apply(granting(7));
  d.apply(putting_ending("a", key_end::with(lease_id{7})));
  d.apply(putting_ending("b", key_end::after(100)));
  auto view = open_read_view(d.m, 0);
  view->renumber({index_t{1'000}, revision_t{5'000}, d.m.revision()});
  auto restored = restore(view->meta(), chunks_of(*view));
  ASSERT_TRUE(restored) << restored.error().detail;
  EXPECT_EQ(restored->leases().at(lease_id{7}).keys, 1u);
  EXPECT_EQ(restored->next_end_ms(), 1'100);
  // A watcher of the old cluster is told so, and not shown a gap.
  EXPECT_TRUE(restored->prepare_events(d.m.revision(), 1));
  EXPECT_TRUE(restored->events_after(d.m.revision(), SIZE_MAX).compacted);
}

TEST_F(ends, the_end_of_a_lease_spares_a_later_one_with_its_number) {
  d.apply(granting(7));
  const command late{{}, {}, expire_keys{{lease_id{7}}, 0, 1'000, d.m.applied()}};
  d.apply({{}, {}, revoke_lease{lease_id{7}}});
  d.apply(granting(7));
  const auto granted = d.m.applied();
  d.apply(putting_ending("k", key_end::with(lease_id{7})));
  d.m = *copy_of(d.m);
  d.apply(late);
  EXPECT_TRUE(d.get("k"));
  d.apply({{}, {}, expire_keys{{lease_id{7}}, 0, 1'000, granted}});
  EXPECT_FALSE(d.get("k"));
}

TEST_F(ends, a_refused_grant_or_revocation_is_refused_again_when_it_is_repeated) {
  const command revoke{{}, idempotency_stamp{"revoke", 1, 2}, revoke_lease{lease_id{7}}};
  const command grant{{}, idempotency_stamp{"grant", 1, 2}, granting(7).body};
  EXPECT_EQ(d.apply(revoke).code, outcome::lease_unknown);
  d.apply(granting(7));
  EXPECT_EQ(d.apply(grant).code, outcome::lease_exists);
  d.m = *copy_of(d.m);
  EXPECT_EQ(d.apply(revoke).code, outcome::lease_unknown);
  d.apply(expiring(0, {lease_id{7}}));
  EXPECT_EQ(d.apply(grant).code, outcome::lease_exists);
}

TEST_F(ends, a_lease_and_an_entry_have_a_limited_number_of_key_bytes) {
  const auto put_long = [&](std::uint64_t lease, std::size_t n) {
    auto key = std::to_string(lease * 1'000 + n);
    key.resize(limits::key_bytes_max, 'k');
    return d.apply(putting_ending(key, key_end::with(lease_id{lease}))).code;
  };
  d.apply(granting(7));
  d.apply(granting(8));
  for (std::size_t n = 0; n < limits::lease_bytes_max / limits::key_bytes_max; ++n)
    ASSERT_EQ(put_long(7, n), outcome::applied);
  EXPECT_EQ(put_long(7, 999), outcome::lease_full);
  EXPECT_EQ(put_long(8, 0), outcome::applied);
  d.apply(expiring(0, {lease_id{7}, lease_id{8}}));
  EXPECT_EQ(d.m.keys(), 1u);
}

TEST_F(ends, the_number_of_leases_is_limited) {
  for (std::size_t n = 0; n < limits::leases_max; ++n)
    ASSERT_EQ(d.apply(granting(0)).code, outcome::applied);
  EXPECT_EQ(d.apply(granting(0)).code, outcome::leases_full);
}

} // namespace
} // namespace troupe::storage::testing::state_ends_tests
