// When a node of a new cluster begins to serve: its feature level, and its first administrator.

#include "actors/raft/readiness.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::readiness_tests {
namespace {

class readiness_test : public testing::Test {
protected:
  /// Returns why a read is refused, or an empty string if it is admitted.
  static std::string why_not(const raft_context& ctx, const credentials& from) {
    const auto why = refuse_until_ready(ctx, {1, 5'000, read_request{get_query{"k", std::nullopt}}, from});
    return why ? why->detail : "";
  }
  bool is_ready() const { return why_not(ctx, probe).empty(); }

  const credentials probe{.caller = member_caller, .readiness_probe = true};
  raft_group group{"n1", "n2", "n3"};
  raft_context& ctx = group.at("n2").ctx;
};

TEST_F(readiness_test, a_new_cluster_is_ready_only_after_its_feature_level_was_raised) {
  EXPECT_FALSE(is_ready());
  group.elect("n1");
  EXPECT_FALSE(is_ready());
  EXPECT_EQ(why_not(ctx, {}), "") << "clients read meanwhile";
  ctx.facts.level = feature_level_newest;
  EXPECT_TRUE(is_ready());
}

TEST_F(readiness_test, an_upgrade_takes_no_node_out_of_service) {
  auto options = ctx.options;
  options.build.known_level = feature_level_floor + 1;
  raft_context later{options, group.at("n2").out, {}};
  group.elect("n1");
  later.core.emplace(std::move(*ctx.core));
  later.facts.level = feature_level_floor;
  EXPECT_EQ(why_not(later, probe), "");
}

TEST_F(readiness_test, with_a_held_level_only_members_are_served_before_the_first_administrator) {
  const add_token token{{{1, 2, 3, 4}}, "admin", "t", 0, 100};
  auto options = ctx.options;
  options.initial_token = first_token{"a file", [token] { return add_token{token}; }};
  raft_context waiting{options, group.at("n2").out, {}};
  group.elect("n1");
  waiting.core.emplace(std::move(*ctx.core));
  waiting.facts.level = 8;
  waiting.facts.level_held = true;
  EXPECT_TRUE(why_not(waiting, {}).ends_with("(troupe upgrade --release)"));
  EXPECT_NE(why_not(waiting, probe), "");
  EXPECT_EQ(why_not(waiting, {member_caller}), "");
  waiting.facts.level = feature_level_floor;
  waiting.facts.access.apply({reset_administrator{token}}, index_t{1});
  EXPECT_EQ(why_not(waiting, probe), "") << "an administrator of any origin will do";
}

} // namespace
} // namespace troupe::test::readiness_tests
