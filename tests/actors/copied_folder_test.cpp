// Two processes with one data folder: a node that moved, and a copy that must not take part.

#include "tests/actors/peer_identity_stage.hpp"

namespace troupe::test::copied_folder_tests {
namespace {

class copied_folder_test : public peer_identity_test {
protected:
  /// n1 is a member of a cluster with n2 and n3. Another process has a copy of the folder of n3 at another
  /// address.
  void SetUp() override {
    form();
    members = formed();
    n1.links.emplace(away, s);
    n1.restart(*n1.on_disk());
    n1.tick_to(now);
    for (auto* b : {&n2, &n3}) {
      n1.link(b->options.self.peer_address, true);
      n1.receive(b->options.self.peer_address, b->hello_of(&members));
    }
    other.options.self.peer_address = away;
    other.options.record = {{members, true}, true, {}};
    other.options.identity.cluster_record = encode(other.options.record);
    if (!storage::write_node_identity(other.disk, "/data", other.options.identity)) std::abort();
    n1.raft.clear();
  }
  /// Starts the other process and connects it with n1.
  void start_other() {
    other.start();
    n1.link(away, true);
    other.link("n1:7000", true);
    talk({&n1, &other});
  }
  /// One second passes at n1. The processes at these addresses answer its pings.
  void second(const std::vector<std::string>& alive) {
    n1.tick_to(now += 1'000);
    for (auto& address : alive)
      for (auto& m : n1.links.at(address).all<link_send_handshake>())
        if (m.ping > answered[address]) {
          answered[address] = m.ping;
          n1.links.at(address).tell(n1.actor, link_answered{address, m.ping});
          s.run();
        }
    talk({&n1, &other});
  }
  /// The address at which the core of n1 reaches n3; empty: none.
  std::string place_of_n3() {
    std::string at = "n3:7000";
    for (auto& p : n1.raft.all<peer_state>())
      if (p.peer == node_id{"n3"}) at = p.up ? p.identity.peer_address : "";
    return at;
  }

  const std::string away = "elsewhere:7000";
  box other{s, "n3", 3, {"elsewhere:7000", "n1:7000", "n2:7000"}};
  membership members;
  std::map<std::string, std::uint64_t> answered;
  std::int64_t now = 10'000;
};

TEST_F(copied_folder_test, a_copy_beside_the_original_ends_and_its_folder_stays_as_it_is) {
  auto folder = other.disk.content("/data/node.id");
  auto writes = other.disk.operations();
  start_other();
  EXPECT_FALSE(other.failure()) << "the original may have ended, and its connection not yet";
  second({"n3:7000", away});
  ASSERT_TRUE(other.failure());
  EXPECT_EQ(other.failure()->code, exit_code::refused);
  EXPECT_NE(other.failure()->why.find("copy of a data directory"), std::string::npos) << other.failure()->why;
  EXPECT_EQ(other.disk.operations(), writes);
  EXPECT_EQ(other.disk.content("/data/node.id"), folder);
  EXPECT_EQ(place_of_n3(), "n3:7000");
}

TEST_F(copied_folder_test, the_original_is_warned_and_goes_on) {
  start_other();
  second({"n3:7000", away});
  std::vector<raft::hello_refused> said;
  for (auto& m : n1.sent_to("n3:7000"))
    if (auto* r = std::get_if<raft::hello_refused>(&m)) said.push_back(*r);
  ASSERT_EQ(said.size(), 1u);
  EXPECT_EQ(said[0].reason, raft::hello_verdict::accept);
  n3.receive("n1:7000", said[0]);
  EXPECT_FALSE(n3.failure());
}

TEST_F(copied_folder_test, what_a_copy_says_does_not_reach_raft) {
  start_other();
  second({away});
  EXPECT_TRUE(n1.links.at(away).all<link_identity>().empty()) << "without it the link drops peer messages";
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u);
}

TEST_F(copied_folder_test, a_node_that_moved_takes_part_although_its_old_connection_seems_up) {
  start_other();
  for (int i = 0; i < 3; ++i)
    second({away});
  EXPECT_FALSE(other.failure());
  n1.link("n3:7000", false);
  EXPECT_EQ(place_of_n3(), "");
  for (int i = 0; i < 3; ++i)
    second({away});
  EXPECT_EQ(place_of_n3(), away);
  EXPECT_FALSE(other.failure());
}

TEST_F(copied_folder_test, an_original_that_comes_back_after_a_move_ends) {
  n1.link("n3:7000", false);
  start_other();
  EXPECT_EQ(place_of_n3(), "") << "the original may be restarting";
  for (int i = 0; i < 3; ++i)
    second({away});
  ASSERT_EQ(place_of_n3(), away);
  n1.link("n3:7000", true);
  n1.receive("n3:7000", n3.hello_of(&members));
  EXPECT_EQ(place_of_n3(), away);
  n1.sent_to("n3:7000");
  second({"n3:7000", away});
  for (auto& m : n1.sent_to("n3:7000"))
    n3.receive("n1:7000", m);
  ASSERT_TRUE(n3.failure());
  EXPECT_EQ(n3.failure()->code, exit_code::refused);
  EXPECT_FALSE(other.failure());
}

TEST_F(copied_folder_test, a_node_does_not_take_its_own_copy_for_another_member) {
  n3.links.emplace(away, s);
  n3.restart(*n3.on_disk());
  n3.link(away, true);
  n3.receive(away, other.hello_of(&members));
  EXPECT_EQ(n3.raft.count<peer_state>(), 0u);
  EXPECT_FALSE(n3.failure());
}

} // namespace
} // namespace troupe::test::copied_folder_tests
