// What a readiness probe says of a node that has not applied its read index yet.

#include "actors/raft/requests/readiness_probes.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::readiness_probes_tests {
namespace {

class readiness_probe : public testing::Test {
protected:
  readiness_probe() {
    group.elect("n1");
    node.ctx.facts.applied = node.ctx.core->commit();
  }
  void pass(std::int64_t ms) {
    for (const auto end = node.ctx.now_ms + ms; node.ctx.now_ms < end;) {
      node.ctx.now_ms += 50;
      probes.advance();
    }
  }
  /// Sends a probe whose read index is so many entries ahead of the node.
  void ask(std::uint64_t ahead) {
    const auto index = node.ctx.facts.applied + ahead;
    probes.note_read_index(index);
    probes.add(index, {{}, ++last, {}, node.ctx.due_in(1'000)});
  }
  bool is_ready(std::uint64_t ahead) {
    ask(ahead);
    pass(1'100);
    EXPECT_TRUE(node.answer_to(last));
    return !node.refusal_of(last);
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& node = group.at("n2");
  readiness_probes probes{node.ctx};
  std::uint64_t last = 0;
};

TEST_F(readiness_probe, is_answered_as_soon_as_its_read_index_is_applied) {
  ask(1);
  pass(200);
  EXPECT_FALSE(node.answer_to(last));
  node.ctx.facts.applied = node.ctx.facts.applied + 1;
  node.ctx.facts.revision = revision_t{7};
  probes.advance();
  EXPECT_EQ(std::get<query_result>(node.answer_to(last).value().body).revision, revision_t{7});
}

TEST_F(readiness_probe, fails_on_a_node_that_has_never_caught_up) {
  pass(1'000);
  EXPECT_FALSE(is_ready(1));
}

TEST_F(readiness_probe, tolerates_a_slowly_applied_entry_until_the_lag_exceeds_its_limit) {
  EXPECT_TRUE(is_ready(0));
  ask(1);
  pass(400);
  EXPECT_FALSE(node.answer_to(last)) << "the entry may still be applied in time";
  EXPECT_TRUE(is_ready(1));
  pass(readiness_probes::lag_ms_max);
  EXPECT_FALSE(is_ready(1));
  node.ctx.facts.applied = node.ctx.facts.applied + 1;
  EXPECT_TRUE(is_ready(0));
  EXPECT_TRUE(is_ready(1)) << "it keeps up again";
}

TEST_F(readiness_probe, fails_on_a_node_that_was_paused_until_it_has_caught_up) {
  EXPECT_TRUE(is_ready(0));
  probes.advance();
  node.ctx.now_ms += 2 * readiness_probes::lag_ms_max;
  EXPECT_FALSE(is_ready(1));
}

TEST_F(readiness_probe, fails_on_a_node_that_was_cut_off_until_it_has_caught_up) {
  EXPECT_TRUE(is_ready(0));
  group.isolate("n2");
  group.pass(100);
  pass(100);
  group.heal();
  group.pass(100);
  node.ctx.facts.applied = node.ctx.core->commit();
  ASSERT_TRUE(node.ctx.has_leader());
  pass(100);
  EXPECT_FALSE(is_ready(1));
}

} // namespace
} // namespace troupe::test::readiness_probes_tests
