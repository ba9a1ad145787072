// Elections end although syncs take longer than the election timeout.

#include "raft_stage.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>

namespace troupe::raft::slow_disks_tests {
namespace {

/// In each tick the messages of the last one arrive, and each disk syncs in its own time.
class timed_cluster {
public:
  /// `sync_ticks`: of the nodes that run.
  timed_cluster(std::vector<std::string> voters, std::map<std::string, unsigned> sync_ticks)
      : s(std::move(voters)), sync_ticks_(std::move(sync_ticks)) {
    for (const auto& [name, ticks] : sync_ticks_)
      s.enter(name);
  }

  void tick() {
    for (const auto& packet : std::deque{s.flying()}) {
      if (sync_ticks_.contains(packet.to))
        s.deliver(packet.from, packet.to);
      else
        s.drop(packet.from, packet.to);
    }
    for (const auto& [name, ticks] : sync_ticks_) {
      auto& [batch, waited] = syncs_[name];
      if (batch == 0 && !s.at(name).writes.empty()) batch = s.at(name).writes.back();
      if (batch != 0 && waited++ == ticks) {
        s.persist(name, std::exchange(batch, 0));
        waited = 0;
      }
      s.tick(name);
    }
    s.take_transcript();
  }

  /// The leader that has committed an entry of its term within so many ticks; empty if there is none.
  std::string leader_within(unsigned ticks, index_t above = index_t{1}) {
    for (; ticks > 0; --ticks) {
      tick();
      for (const auto& [name, unused] : sync_ticks_) {
        const auto now = s.brain(name).get_status();
        if (now.role == role_kind::leader && now.commit == now.last_index && now.commit > above) return name;
      }
    }
    return {};
  }

  stage s;

private:
  struct sync {
    std::uint64_t batch = 0;
    unsigned waited = 0;
  };

  std::map<std::string, unsigned> sync_ticks_;
  std::map<std::string, sync> syncs_;
};

const unsigned timeout = settings{}.election_ticks_max;

TEST(slow_disks, a_stable_leader_is_elected_although_syncs_exceed_the_election_timeout) {
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < 60; ++round) {
    std::vector<std::string> voters{"n1", "n2", "n3", "n4", "n5"};
    voters.resize(round % 2 == 0 ? 3 : 5);
    const auto running = voters.size() - random() % (voters.size() / 2 + 1);
    std::map<std::string, unsigned> sync_ticks;
    for (std::size_t i = 0; i < running; ++i)
      sync_ticks[voters[i]] = random() % 3 == 0 ? 0 : static_cast<unsigned>(random() % 5) * timeout;
    SCOPED_TRACE(testing::PrintToString(sync_ticks) + " of " + std::to_string(voters.size()));
    timed_cluster cluster{voters, sync_ticks};
    // A candidate that still syncs a later term can depose the first leaders.
    for (int leaders = 1;; ++leaders) {
      ASSERT_LE(leaders, 10);
      // Votes split again and again if they need four disks that are all slow: for up to 409 timeouts.
      const auto leader = cluster.leader_within(1'000 * timeout);
      ASSERT_NE(leader, "");
      const auto term = cluster.s.brain(leader).get_status().term;
      for (unsigned ticks = 0; ticks < 10 * timeout; ++ticks)
        cluster.tick();
      const auto now = cluster.s.brain(leader).get_status();
      if (now.term == term && now.role == role_kind::leader) break;
    }
  }
}

TEST(slow_disks, a_leadership_transfer_takes_only_one_term) {
  timed_cluster cluster{{"n1", "n2", "n3"}, {{"n1", timeout}, {"n2", timeout}, {"n3", timeout}}};
  const auto first = cluster.leader_within(200 * timeout);
  ASSERT_NE(first, "");
  for (unsigned ticks = 0; ticks < 4 * timeout; ++ticks)
    cluster.tick();
  const auto before = cluster.s.brain(first).get_status();
  const std::string next = first == "n1" ? "n2" : "n1";
  ASSERT_EQ(cluster.s.transfer_leadership(first, next), transfer_outcome::begun);
  EXPECT_EQ(cluster.leader_within(5 * timeout, before.commit), next);
  EXPECT_EQ(cluster.s.brain(next).get_status().term, before.term + 1);
}

TEST(slow_disks, a_follower_with_a_pending_sync_still_notices_a_silent_leader) {
  stage s{{"n1", "n2", "n3"}};
  s.enter_all();
  s.step("n1", "n3", append_request{term_t{2}, index_t{1}, term_t{1}, index_t{1}, 0, true, {}});
  ASSERT_FALSE(s.at("n3").writes.empty());
  ASSERT_TRUE(s.brain("n3").leader());
  s.tick("n3", 2 * timeout);
  EXPECT_FALSE(s.brain("n3").leader());
}

} // namespace
} // namespace troupe::raft::slow_disks_tests
