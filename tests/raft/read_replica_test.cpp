// The only voter is put back to an earlier state, and its read replica has entries that it has lost.

#include "base/entry_archive.hpp"
#include "raft/fsm.hpp"
#include "raft/peer_identity.hpp"

#include <gtest/gtest.h>

namespace troupe::raft::read_replica_tests {
namespace {

const member voter{node_id{"n1"}, {1, 1}, "n1:7000", "n1:8000", true};
const member replica{node_id{"r1"}, {read_replica_mark, 1}, "r1:7000", "r1:8000", false};
const membership both{{7, 7}, {voter, replica}};

/// Returns a log with entries of these terms. All are committed, and the first has the members.
recovered log_of(const member& self, const std::vector<std::uint64_t>& terms) {
  recovered log;
  for (const auto term : terms) {
    auto& e = log.tail.emplace_back();
    e.term = term_t{term};
    e.index = ++log.last_index;
    if (log.terms.empty() || log.terms.back().term != e.term) log.terms.push_back({e.index, e.term});
  }
  log.tail.front().kind = entry_kind::membership;
  log.tail.front().payload = blob{encode(both)};
  log.memberships.push_back({index_t{1}, both});
  log.state.term = log.tail.back().term;
  log.commit = log.last_index;
  log.storage = self.storage;
  return log;
}

class put_back_voter : public testing::Test {
protected:
  /// Starts the voter, which writes so many entries after its no-op.
  void start_voter(const std::vector<std::uint64_t>& terms, std::size_t writes, std::uint64_t seed = 1) {
    leader.emplace(limits, voter.id, log_of(voter, terms), seed);
    settle();
    leader->propose(std::vector<proposal>(writes, {entry_kind::command, {}, blob{"x"}}), 0);
    settle();
  }
  void connect_replica(const std::vector<std::uint64_t>& terms) {
    follower.emplace(limits, replica.id, log_of(replica, terms), 1);
    for (unsigned tick = 0; tick < 3 * limits.election_ticks_max; ++tick) {
      leader->tick(0);
      if (follower->leader()) follower->read({tick});
      settle();
    }
  }
  /// Returns whether the core had anything to do.
  bool carry_out(std::optional<fsm>& core, const member& self, std::optional<fsm>& other) {
    if (!core) return false;
    auto out = core->ready();
    const bool had_work = !out.empty();
    if (out.persist) core->persisted(out.persist->number);
    if (!out.apply.empty()) core->applied(out.apply.back().index);
    std::ranges::copy(out.lost_logs, std::back_inserter(found));
    reads += out.reads.size();
    for (auto& one : out.messages)
      if (other) other->step(self.id, std::move(one.body));
    return had_work;
  }
  void settle() {
    for (bool goes_on = true; goes_on;) {
      goes_on = carry_out(leader, voter, follower);
      goes_on = carry_out(follower, replica, leader) || goes_on;
    }
  }
  void expect_found_ahead(std::size_t entries) {
    EXPECT_EQ(found, (std::vector<lost_log>{{replica.id, {}, {}, true}}));
    EXPECT_EQ(follower->last_index(), index_t{entries});
    EXPECT_EQ(reads, 0U);
    EXPECT_EQ(leader->role(), role_kind::leader);
  }

  const settings limits{};
  std::optional<fsm> leader, follower;
  std::vector<lost_log> found;
  std::size_t reads = 0;
};

TEST_F(put_back_voter, a_replica_follows_a_rolled_back_voter_that_has_all_of_its_entries) {
  start_voter({1, 2, 2}, 5);
  connect_replica({1, 2});
  EXPECT_TRUE(found.empty());
  EXPECT_EQ(follower->commit(), leader->commit());
  EXPECT_GT(reads, 0U);
}

TEST_F(put_back_voter, the_voter_detects_a_replica_with_a_longer_log) {
  start_voter({1, 2}, 0);
  connect_replica({1, 2, 2, 2, 2});
  expect_found_ahead(5);
}

TEST_F(put_back_voter, the_voter_detects_lost_entries_of_its_current_term_even_after_new_writes) {
  start_voter({1, 2}, 10);
  const auto term = leader->term().value;
  connect_replica({1, 2, term, term});
  expect_found_ahead(4);
}

TEST_F(put_back_voter, the_voter_detects_lost_entries_of_a_later_term_even_after_new_writes) {
  start_voter({1, 2}, 10);
  const auto term = leader->term().value + 1;
  connect_replica({1, 2, term, term});
  expect_found_ahead(4);
}

TEST_F(put_back_voter, the_voter_detects_a_replica_whose_entries_conflict_with_its_recovered_log) {
  start_voter({1, 2, 5, 5, 5}, 0);
  connect_replica({1, 2, 2, 2});
  expect_found_ahead(4);
}

TEST_F(put_back_voter, a_rolled_back_voter_does_not_lead_the_same_term_again) {
  start_voter({1, 2}, 0, 1);
  const auto first = leader->term();
  start_voter({1, 2}, 0, 2);
  EXPECT_NE(leader->term(), first);
}

TEST(put_back_voters, the_first_election_skips_terms_if_a_replica_may_have_joined) {
  const member second{node_id{"n2"}, {2, 2}, "n2:7000", "n2:8000", true};
  const auto term_of_campaign = [&](bool expects_read_replicas, bool has_known_leader) {
    auto log = log_of(voter, {1, 2});
    log.memberships = {{index_t{1}, {{7, 7}, {voter, second}}}};
    fsm core{{.expects_read_replicas = expects_read_replicas}, voter.id, log, 1};
    if (has_known_leader) core.step(second.id, append_request{term_t{2}, {}, {}, {}, 0, true, {}});
    while (core.role() == role_kind::follower)
      core.tick(0);
    core.step(second.id, pre_vote_response{term_t{3}, true});
    return core.term().value;
  };
  EXPECT_GT(term_of_campaign(true, false), 3U);
  EXPECT_EQ(term_of_campaign(true, true), 3U);
  EXPECT_EQ(term_of_campaign(false, false), 3U);
}

TEST_F(put_back_voter, a_removed_replica_is_told_of_its_removal_only_if_the_voter_has_its_entries) {
  const auto verdict_on = [this](std::uint64_t term, std::uint64_t index) {
    const hello greeting{replica, {}, {both, true}, false, {term_t{term}, index_t{index}}};
    return check_hello(leader->get_known_members(), greeting).verdict;
  };
  start_voter({1, 2, 2}, 5);
  ASSERT_EQ(leader->change_membership(remove_member{replica.id}, 0), change_refusal::none);
  settle();
  EXPECT_EQ(verdict_on(2, 3), hello_verdict::removed);
  EXPECT_EQ(verdict_on(leader->term().value, 9), hello_verdict::removed);
  EXPECT_EQ(verdict_on(2, 4), hello_verdict::lost_log);
  EXPECT_EQ(verdict_on(2, 100), hello_verdict::lost_log);
  EXPECT_EQ(verdict_on(leader->term().value + 1, 5), hello_verdict::lost_log);
}

} // namespace
} // namespace troupe::raft::read_replica_tests
