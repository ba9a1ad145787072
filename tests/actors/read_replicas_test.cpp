// How a leader manages read replicas. The replicas in these tests never answer.

#include "actors/raft/members/level_upgrade.hpp"
#include "actors/raft/members/member_steps.hpp"
#include "actors/raft/members/read_replicas.hpp"
#include "actors/raft/resources/memory_space.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::read_replicas_tests {
namespace {

member node_of(const std::string& name, storage_id storage) {
  return {node_id{name}, storage, name + ":7000", name + ":8000", false};
}

class read_replicas : public testing::Test {
protected:
  void SetUp() override {
    group.elect("n1");
    ctx.level = feature_level_floor;
  }
  void maintain() {
    maintain_read_replicas(ctx);
    group.settle();
  }
  bool has(const member& m) const { return std::ranges::count(ctx.core->members().members, m) == 1; }
  bool joins(const member& m) {
    ctx.peers.joiner_changed({m, true});
    maintain();
    maintain();
    ctx.peers.joiner_changed({m, false});
    return has(m);
  }

  raft_group group{"n1"};
  raft_context& ctx = group.at("n1").ctx;
  member r1 = node_of("r1", {read_replica_mark, 1});
};

TEST_F(read_replicas, a_replica_joins_only_at_its_feature_level_and_cannot_be_promoted) {
  ctx.level = feature_level_floor - 1;
  EXPECT_FALSE(joins(r1));
  ++ctx.level;
  EXPECT_FALSE(joins(node_of("n2", {2, 2})));
  EXPECT_TRUE(joins(r1));
  EXPECT_EQ(ctx.core->change_membership(raft::promote_learner{r1.id}, 0), raft::change_refusal::read_replica);
}

TEST_F(read_replicas, a_replica_replaces_only_a_disconnected_replica_with_the_same_id) {
  const auto learner = node_of("n2", {2, 2}), namesake = node_of("n2", {read_replica_mark, 2});
  ctx.core->change_membership(raft::add_learner{learner}, 0);
  group.settle();
  EXPECT_FALSE(joins(namesake));
  ctx.peers.joiner_changed({namesake, true});
  EXPECT_TRUE(std::holds_alternative<refusal>(next_member_step({member_action::replace, learner.id, {}},
                                                               {.replaced = learner.storage},
                                                               ctx.core->members(), ctx.peers)));
  ASSERT_TRUE(joins(r1));
  raft_group::connect(group.at("n1"), r1);
  ++r1.storage.low;
  EXPECT_FALSE(joins(r1));
  ctx.peers.disconnect(r1.id, true);
  EXPECT_TRUE(joins(r1));
}

TEST_F(read_replicas, replicas_leave_the_last_member_slot_to_a_node_that_waits_to_join) {
  ctx.peers.joiner_changed({node_of("n2", {2, 2}), true});
  for (std::uint64_t place = 2; place <= raft::members_max; ++place)
    EXPECT_EQ(joins(node_of(std::to_string(place), {read_replica_mark, place})), place < raft::members_max);
}

TEST_F(read_replicas, the_leader_records_the_new_address_of_a_replica) {
  ASSERT_TRUE(joins(r1));
  r1.peer_address = "elsewhere:7000";
  raft_group::connect(group.at("n1"), r1);
  maintain();
  EXPECT_TRUE(has(r1));
}

TEST_F(read_replicas, the_leader_records_the_addresses_of_two_replicas_that_swap_them) {
  auto r2 = node_of("r2", {read_replica_mark, 2});
  ASSERT_TRUE(joins(r1) && joins(r2));
  std::swap(r1.peer_address, r2.peer_address);
  raft_group::connect(group.at("n1"), r1);
  raft_group::connect(group.at("n1"), r2);
  maintain();
  maintain();
  EXPECT_TRUE(has(r1) && has(r2));
}

/// Runs each test with a read replica and, as a control, with a learner that an operator has added.
class only_learners : public read_replicas, public testing::WithParamInterface<bool> {
protected:
  void SetUp() override {
    read_replicas::SetUp();
    if (is_learner) r1.storage.high = 1;
    ASSERT_EQ(ctx.core->change_membership(raft::add_learner{r1}, 0), raft::change_refusal::none);
    group.settle();
  }
  snapshot_meta grow() {
    for (int n = 0; n < 2; ++n)
      ctx.propose({{}, {}, compact_history{revision_t{1}}});
    group.settle();
    return {ctx.core->commit(), ctx.core->term(), ctx.core->members()};
  }

  const bool is_learner = GetParam();
  snapshot_schedule snapshots{ctx, {}};
};
INSTANTIATE_TEST_SUITE_P(is_learner, only_learners, testing::Bool());

TEST_P(only_learners, a_long_absence_removes_a_replica_but_not_a_learner) {
  group.pass(static_cast<unsigned>(ctx.options.read_replica_absence_ms / ctx.options.tick_ms));
  maintain();
  EXPECT_TRUE(has(r1));
  group.pass(1);
  maintain();
  EXPECT_EQ(has(r1), is_learner);
}

TEST_P(only_learners, a_learner_with_full_memory_stops_writes_but_a_replica_does_not) {
  peer_health full{false, 0, node_report{}};
  full.report->usage.memory.full = true;
  memory_space{ctx}.peer_reported(r1.id, full);
  EXPECT_EQ(ctx.memory_is_full(), is_learner);
}

TEST_P(only_learners, an_absent_learner_delays_an_upgrade_but_a_replica_does_not) {
  auto options = ctx.options;
  options.build.known_level = feature_level_floor + 1;
  raft_context later{options, group.at("n1").out, {}};
  later.core.emplace(std::move(*ctx.core));
  later.facts.applied = later.core->last_index();
  later.facts.level = feature_level_floor;
  disk_space disk{later, snapshots};
  level_upgrade{later, disk}.advance();
  EXPECT_EQ(later.core->last_index() == later.facts.applied, is_learner);
}

TEST_P(only_learners, a_log_larger_than_the_data_is_kept_for_a_learner_but_not_for_a_replica) {
  ctx.log.space = UINT64_MAX;
  ctx.log.bytes = ctx.facts.logical_bytes = std::uint64_t{10} << 30;
  const auto newest = grow();
  snapshots.log_grew(group.at("n1").applied);
  snapshots.write();
  snapshots.reported({true, newest, 1, {}});
  EXPECT_EQ(ctx.core->get_status().first_index, index_t{1});
  ctx.log.bytes *= 2;
  snapshots.compact_log();
  EXPECT_EQ(ctx.core->get_status().first_index == index_t{1}, is_learner);
}

TEST_P(only_learners, an_outdated_snapshot_transfer_continues_for_a_learner_but_not_for_a_replica) {
  raft::snapshot_request asked;
  group.at("n1").on_output = [&](raft::output& out) {
    if (!out.snapshot_chunks.empty()) asked = out.snapshot_chunks.back();
  };
  const auto first = grow();
  ctx.core->snapshot_written(first, first.index + 1);
  group.pass(ctx.options.core.heartbeat_ticks);
  ctx.core->snapshot_chunk(asked, first, 2, "x", false);
  const auto second = grow();
  ctx.core->snapshot_written(second, second.index + 1);
  raft::install_snapshot_response stored;
  stored.term = first.term;
  stored.index = first.index;
  stored.status = raft::install_status::receiving;
  stored.next_offset = 1;
  ctx.core->step(r1.id, stored);
  group.settle();
  EXPECT_EQ(asked.index == first.index, is_learner);
}

} // namespace
} // namespace troupe::test::read_replicas_tests
