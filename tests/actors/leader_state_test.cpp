// What a leader remembers ends with its leadership.

#include "actors/raft/replicas/backup_schedule.hpp"
#include "actors/raft/serial_proposer.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::leader_state_tests {
namespace {

class leader_state_test : public testing::Test {
protected:
  leader_state_test() {
    n1.on_output = [this](raft::output& out) { reads.process(out); };
    backups.uploader_started();
    elect("n1");
  }
  void elect(const char* name) {
    group.elect(name);
    backups.leader_changed();
    replicas.leader_changed();
  }
  /// Runs a round of the backup. Returns the problem that the status then shows.
  std::string upload(bool wants_snapshot) {
    n1.ctx.facts.applied = n1.ctx.core->commit();
    n1.ctx.now_ms += n1.ctx.options.backup.log_every_ms;
    backups.advance();
    group.settle();
    backups.advance();
    EXPECT_EQ(n1.out.drain<backup::upload_order>().size(), 1U);
    backups.uploader_reported({n1.ctx.core->term(), {.wants_snapshot = wants_snapshot}, true});
    return backups.status().value().problem;
  }

  raft_group group{{"n1", "n2", "n3"}, backup_options{"/archive"}};
  group_node& n1 = group.at("n1");
  client_reads reads{n1.ctx};
  snapshot_schedule snapshots{n1.ctx, {}};
  replica_check replicas{n1.ctx, [] {}};
  backup_schedule backups{n1.ctx, reads, snapshots, replicas};
};

TEST_F(leader_state_test, a_snapshot_that_failed_in_an_earlier_term_is_no_problem_of_the_backup) {
  EXPECT_EQ(upload(true), "");
  backups.advance();
  ASSERT_TRUE(snapshots.is_writing());
  snapshots.reported({false, {}, 0, "no space"});
  EXPECT_TRUE(upload(false).starts_with("the leader could not write a snapshot"));
  elect("n2");
  elect("n1");
  EXPECT_EQ(upload(false), "");
}

TEST_F(leader_state_test, an_upload_that_hangs_and_a_failed_removal_are_problems_of_the_backup) {
  n1.ctx.facts.applied = n1.ctx.core->commit();
  backups.uploader_reported({n1.ctx.core->term(), {.removal_problem = "denied"}, false});
  backups.advance();
  group.settle();
  for (const bool hangs : {false, false, true}) {
    n1.ctx.now_ms += 20'000;
    backups.advance();
    EXPECT_EQ(backups.status().value().problem.starts_with("an upload has not ended"), hangs);
  }
  backups.uploader_reported({n1.ctx.core->term(), {.removal_problem = "denied"}, true});
  EXPECT_EQ(backups.status().value().problem, "denied");
}

TEST_F(leader_state_test, the_final_upload_waits_until_all_committed_entries_are_applied) {
  n1.ctx.facts.applied = n1.ctx.core->commit() - 1;
  backups.stopping();
  group.settle();
  backups.end();
  EXPECT_TRUE(n1.out.drain<backup::upload_order>().empty());
  n1.ctx.facts.applied = n1.ctx.core->commit();
  backups.applied();
  EXPECT_EQ(n1.out.drain<backup::upload_order>().at(0).last, n1.ctx.core->commit());
}

TEST_F(leader_state_test, a_replica_comparison_interrupted_by_an_election_is_repeated_for_its_caller) {
  replicas.accept({1, 5'000, verify_request{}}, {});
  state_hashed own;
  own.index = n1.out.drain<hash_state>().at(0).index;
  elect("n2");
  replicas.hashed(own);
  elect("n1");
  EXPECT_FALSE(n1.answer_to(1));
  n1.ctx.now_ms += 1'000;
  replicas.advance_and_refuse_overdue();
  own.index = n1.out.drain<hash_state>().at(0).index;
  for (const auto* peer : {"n2", "n3"})
    replicas.peer_lost(node_id{peer});
  replicas.hashed(own);
  EXPECT_EQ(std::get<comparison>(n1.answer_to(1).value().body).index, own.index);
}

TEST_F(leader_state_test, a_pending_proposal_blocks_the_next_only_in_its_own_term) {
  serial_proposer proposer{n1.ctx};
  command c;
  c.body = expire_keys{};
  ASSERT_TRUE(proposer.propose(c));
  EXPECT_FALSE(proposer.is_ready());
  elect("n2");
  EXPECT_FALSE(proposer.is_ready());
  elect("n1");
  EXPECT_TRUE(proposer.is_ready());
}

} // namespace
} // namespace troupe::test::leader_state_tests
