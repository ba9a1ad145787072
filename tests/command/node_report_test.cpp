#include "command/codec.hpp"
#include "command/health.hpp"

#include <gtest/gtest.h>

namespace troupe::node_report_tests {
namespace {

/// Returns the status of the follower n2, after the leader n1 has told it that n3 is far behind.
cluster_status of_follower() {
  cluster_status status;
  status.self = node_id{"n2"};
  status.role = node_role::follower;
  status.leader = node_id{"n1"};
  status.by_leader = leader_view{index_t{5'000}, {}};
  for (const auto& [name, match] : {std::pair{"n1", 5'000U}, {"n2", 5'000U}, {"n3", 1'000U}}) {
    status.members.emplace_back().id = node_id{name};
    status.members.back().usage = node_usage{1, 2, 3, 4};
    status.by_leader->members.push_back({node_id{name}, index_t{match}, 10, true, false});
  }
  return status;
}

TEST(node_report, a_follower_assesses_the_cluster_from_the_view_of_the_leader) {
  auto status = of_follower();
  EXPECT_EQ(assess(status).state, cluster_state::unknown);
  EXPECT_EQ(assess_with_leader(status).state, cluster_state::degraded);
  EXPECT_EQ(assess_with_leader(status).members.at(2).lag, 4'000U);
  status.by_leader->members.pop_back();
  EXPECT_EQ(assess_with_leader(status).state, cluster_state::unknown);
}

TEST(node_report, usage_and_the_view_of_the_leader_round_trip) {
  const std::vector<answer> sent{{1, of_follower()}};
  EXPECT_EQ(*decode_answers(encode_answers(sent)), sent);
}

TEST(listing_codec, directory_and_version_queries_and_their_results_round_trip) {
  const std::vector<request> asked{{1, 5, read_request{directory_query{"a", "b", 1, "/", 2, 3, true}}},
                                   {2, 5, read_request{versions_query{"k", revision_t{7}, 2, 3, true}}}};
  EXPECT_EQ(*decode_requests(encode_requests(asked)), asked);
  query_result listed;
  listed.directories = {{"a/", 2}};
  listed.next_start = "a0";
  listed.deletions = {{revision_t{3}, true}};
  const std::vector<answer> sent{{1, listed}};
  EXPECT_EQ(*decode_answers(encode_answers(sent)), sent);
}

} // namespace
} // namespace troupe::node_report_tests
