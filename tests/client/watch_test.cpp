// What the client decides about watches and leases.

#include "client/lease_clock.hpp"
#include "client/request_calls.hpp"
#include "client/watch_chain.hpp"
#include "tests/client/call_tracker_fixture.hpp"

namespace troupe::client::testing::watch_tests {

namespace {

watch_result seen(std::uint64_t revision) {
  watch_result r;
  r.revision = revision_t{revision};
  return r;
}

TEST(watch_call, ends_well_before_the_call_does_and_without_an_error) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  const auto call = t.submit(watch_request{}, 1'000);
  const auto asked = t.one();
  EXPECT_EQ(asked.timeout_ms, 500U);
  t.after(500);
  EXPECT_FALSE(t.x.node_too_slow(t.now)) << "it has nothing to say";
  t.answer_to(asked.id, seen(7));
  EXPECT_EQ(std::get<watch_result>(t.results.at(call)).revision, revision_t{7});
}

TEST(watch_call, goes_on_at_another_node) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  const auto call = t.submit(watch_request{}, 1'000);
  t.one();
  t.after(200);
  t.x.link_down(1, "lost");
  t.x.link_up(2, t.now);
  const auto again = t.one();
  EXPECT_EQ(again.timeout_ms, 400U);
  t.after(750);
  EXPECT_TRUE(t.x.node_too_slow(t.now)) << "it should have answered long ago";
  t.x.link_up(3, t.now);
  t.x.move_calls(2);
  t.answer_to(t.one().id, seen(7));
  EXPECT_EQ(t.results.count(call), 1U);
}

TEST(watch_call, waits_as_long_as_the_program_wants) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  t.x.submit({.body = watch_request{}, .timeout_ms = 1'000, .wait_ms = 30}, t.now);
  EXPECT_EQ(t.one().timeout_ms, 30U);
}

TEST(watch_call, watches_leave_room_for_other_requests) {
  call_tracker_fixture t{{.window_requests = 2, .watches_max = 3}};
  t.x.link_up(1, t.now);
  for (int i = 0; i < 3; ++i)
    t.submit(watch_request{});
  EXPECT_EQ(t.failure_of([&] {
    const auto fourth = t.submit(watch_request{});
    t.collect();
    return fourth;
  }()),
            failure_kind::unavailable);
  t.submit(read_of("a"));
  t.submit(read_of("b"));
  t.submit(read_of("c"));
  const auto batch = t.sent();
  ASSERT_EQ(batch.size(), 5U);
  t.answer_to(batch[4].id, query_result{});
  EXPECT_EQ(t.sent().size(), 1U);
}

TEST(watch_call, leaves_a_node_that_knows_no_leader) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  const auto ask_status = [&] {
    t.x.ask_status();
    for (auto& r : t.sent())
      if (std::holds_alternative<status_request>(r.body)) t.answer_to(r.id, cluster_status{});
  };
  ask_status();
  EXPECT_FALSE(t.x.clear_node_failed()) << "a read would be refused there";
  t.submit(watch_request{});
  ask_status();
  EXPECT_TRUE(t.x.clear_node_failed()) << "a watch would never learn of it";
}

TEST(lease_call, grants_and_revocations_are_commands_of_the_session) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  const auto wrong = t.submit(grant_lease{lease_id{}, 0});
  t.collect();
  EXPECT_EQ(t.failure_of(wrong), failure_kind::invalid);
  const auto call = t.submit(grant_lease{lease_id{}, 1'000});
  t.open_session();
  const auto asked = t.one();
  EXPECT_EQ(std::get<grant_lease>(t.command_in(asked).body), (grant_lease{lease_id{}, 1'000}));
  t.x.link_down(1, "lost");
  t.x.link_up(2, t.now);
  const auto again = t.one();
  EXPECT_EQ(std::get<write_request>(again.body), std::get<write_request>(asked.body));
  t.apply(again.id);
  EXPECT_TRUE(t.applied(call));
}

TEST(lease_call, a_renewal_leaves_a_silent_node_before_the_lease_ends) {
  call_tracker_fixture t;
  t.x.link_up(1, t.now);
  t.x.submit(*call_of(renew_request{{lease_id{7}}, std::chrono::seconds{1}}), t.now);
  t.one();
  t.after(250);
  EXPECT_TRUE(t.x.node_too_slow(t.now));
  EXPECT_FALSE(call_of(renew_request{std::vector(limits::leases_at_once_max + 1, lease_id{7})}));
}

TEST(watch_chain, asks_for_what_follows) {
  watch_chain all{{}};
  EXPECT_EQ(all.next().start + all.next().end, "");
  watch_chain chain{{.key = "k", .filter = "f", .previous = true}};
  EXPECT_EQ(chain.next().end, std::string("k\0", 2));
  EXPECT_FALSE(chain.next().from || chain.revision());
  EXPECT_FALSE(chain.next().wait) << "another node would not know where the watch began";
  EXPECT_FALSE(*chain.receive(seen(4)));
  EXPECT_TRUE(chain.next().wait);
  EXPECT_EQ(chain.next().from, revision_t{5});
  ASSERT_TRUE(chain.receive(seen(3)));
  EXPECT_EQ(chain.revision(), revision_t{4}) << "that node is behind";
}

TEST(watch_chain, goes_on_after_a_compaction_but_not_with_a_wrong_filter) {
  watch_chain chain{{.from = revision_t{2}}};
  auto gone = seen(40);
  gone.code = watch_outcome::compacted;
  EXPECT_EQ(chain.receive(gone).error().kind, failure_kind::compacted);
  EXPECT_EQ(chain.revision(), revision_t{40});
  EXPECT_EQ(chain.next().from, revision_t{41});
  gone.code = watch_outcome::bad_filter;
  EXPECT_EQ(chain.receive(gone).error().kind, failure_kind::invalid);
}

TEST(watch_chain, waits_for_a_cluster_only_if_it_was_there) {
  watch_chain chain{{}};
  const failure away{failure_kind::timed_out, {}};
  EXPECT_FALSE(chain.outlives(away));
  ASSERT_TRUE(chain.receive(seen(1)));
  EXPECT_TRUE(chain.outlives(away));
  EXPECT_FALSE(chain.outlives({failure_kind::invalid, {}}));
}

TEST(lease_clock, counts_from_the_moment_at_which_a_renewal_left) {
  lease_clock clock{10'000, 100'000};
  EXPECT_EQ(clock.left_ms(103'000), 7'000);
  EXPECT_EQ(clock.pause_ms(103'000), 334) << "the time that the grant took counts";
  clock.renewed(104'000, 109'000);
  clock.renewed(103'000, 109'000); // an older one, answered late
  EXPECT_EQ(clock.left_ms(109'000), 5'000);
  EXPECT_EQ(clock.left_ms(114'000), 0);
}

TEST(lease_clock, what_was_lost_does_not_return) {
  lease_clock clock{10'000, 100'000};
  clock.renewed(109'000, 110'000); // whatever the cluster says
  EXPECT_EQ(clock.left_ms(110'000), 0);
  clock.renewed(111'000, 111'000);
  EXPECT_EQ(clock.left_ms(111'000), 0);
}

} // namespace

} // namespace troupe::client::testing::watch_tests
