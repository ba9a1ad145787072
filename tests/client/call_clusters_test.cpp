// The call tracker with nodes of another cluster, and behind a slow network.

#include "tests/client/call_tracker_fixture.hpp"

namespace troupe::client::testing::call_clusters_tests {
namespace {

constexpr cluster_id first_cluster{1, 1};
constexpr cluster_id second_cluster{2, 2};
constexpr lease_id own_lease{5};

class call_clusters : public ::testing::Test, protected call_tracker_fixture {
protected:
  /// Leaves the session 7 and own_lease in the first cluster.
  void SetUp() override {
    x.link_up(link_, now);
    x.node_answered(feature_level_newest, first_cluster);
    submit(grant_lease{{}, 60'000});
    open_session(7);
    command_result granted;
    granted.results.emplace_back(lease_result{own_lease, 0});
    answer_to(one().id, granted);
  }
  void reconnect() {
    x.link_down(link_, "lost");
    x.link_up(++link_, now);
  }
  /// Answers the question that has to precede all calls.
  void node_is_of(cluster_id cluster) {
    const auto asked = one();
    ASSERT_TRUE(std::holds_alternative<status_request>(asked.body));
    cluster_status status;
    status.cluster = cluster;
    x.node_answered(feature_level_newest, cluster);
    answer_to(asked.id, status);
  }

private:
  link_id link_ = 1;
};

TEST_F(call_clusters, a_write_keeps_its_session_in_the_same_cluster) {
  submit(put_of("k"));
  const auto stamp = command_in(one()).session;
  reconnect();
  node_is_of(first_cluster);
  EXPECT_EQ(command_in(one()).session, stamp);
}

TEST_F(call_clusters, a_session_is_not_used_in_another_cluster) {
  const auto sent_before = submit(put_of("k"));
  one();
  reconnect();
  submit(put_of("later"));
  node_is_of(second_cluster);
  EXPECT_EQ(failure_of(sent_before), failure_kind::outcome_unknown);
  open_session(9);
  EXPECT_EQ(command_in(one()).session->session, session_id{9});
}

TEST_F(call_clusters, a_session_is_not_closed_in_another_cluster) {
  reconnect();
  x.close(now);
  node_is_of(second_cluster);
  EXPECT_TRUE(sent().empty());
  EXPECT_TRUE(x.idle());
}

TEST_F(call_clusters, requests_for_a_lease_are_not_sent_to_another_cluster) {
  reconnect();
  transaction attach;
  attach.failure.emplace_back(touch_operation{"k", key_end::with(own_lease)});
  const auto attached = submit(attach);
  const auto revoked = submit(revoke_lease{own_lease});
  const auto renewed = submit(renew_leases_request{{own_lease}});
  submit(renew_leases_request{{own_lease, own_lease + 1}});
  node_is_of(second_cluster);
  const auto batch = sent();
  collect();
  ASSERT_EQ(batch.size(), 2U) << "a session, and the other lease";
  EXPECT_EQ(std::get<renew_leases_request>(batch.back().body).ids, std::vector{own_lease + 1});
  EXPECT_EQ(failure_of(attached), failure_kind::conflict);
  EXPECT_EQ(failure_of(revoked), failure_kind::conflict);
  EXPECT_TRUE(std::get<query_result>(results.at(renewed)).leases.empty());
}

TEST_F(call_clusters, a_watch_ends_as_compacted_after_reconnecting_to_another_cluster) {
  watch_request from_100;
  from_100.from = revision_t{100};
  const auto watch = submit(from_100);
  one();
  reconnect();
  node_is_of(second_cluster);
  const auto asked = one();
  EXPECT_FALSE(std::get<watch_request>(asked.body).from);
  answer_to(asked.id, watch_result{watch_outcome::ok, revision_t{3}, nullptr, {}});
  EXPECT_EQ(std::get<watch_result>(results.at(watch)).code, watch_outcome::compacted);
  EXPECT_EQ(std::get<watch_result>(results.at(watch)).revision, revision_t{3});
}

TEST_F(call_clusters, a_node_without_a_cluster_is_asked_for_nothing_but_its_status) {
  reconnect();
  submit(renew_leases_request{{own_lease}});
  node_is_of({});
  EXPECT_TRUE(x.clear_node_failed());
  after(200);
  node_is_of(first_cluster);
  EXPECT_TRUE(std::holds_alternative<renew_leases_request>(one().body));
}

TEST_F(call_clusters, a_user_who_may_not_read_the_status_is_served_when_the_refusal_names_the_cluster) {
  reconnect();
  submit(read_of("k"));
  const auto asked = one();
  x.node_answered(feature_level_newest, first_cluster);
  refuse(asked.id, refusal_kind::forbidden);
  EXPECT_TRUE(std::holds_alternative<read_request>(one().body));
}

TEST_F(call_clusters, a_search_fails_rather_than_lose_an_option_on_its_way_to_an_older_node) {
  x.node_answered(levels::aggregations - 1, first_cluster);
  search_request counts;
  counts.facets = {{"agent"}};
  auto sums = counts;
  sums.facets.front().stats = {"cents"};
  const auto refused = submit(sums);
  submit(counts);
  EXPECT_EQ(std::get<search_request>(one().body), counts);
  collect();
  EXPECT_EQ(failure_of(refused), failure_kind::invalid);
}

TEST_F(call_clusters, a_large_write_has_more_time_before_it_goes_to_another_node) {
  submit(put_of("k", std::string(1'000'000, 'v')), 10'000);
  x.ask_status();
  sent();
  after(5'000);
  EXPECT_FALSE(x.node_too_slow(now));
  EXPECT_FALSE(x.clear_node_failed()) << "the question for the status travels behind the write";
  after(2'500);
  EXPECT_TRUE(x.node_too_slow(now));
}

} // namespace
} // namespace troupe::client::testing::call_clusters_tests
