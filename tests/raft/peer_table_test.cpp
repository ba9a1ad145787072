// Which connected nodes take part. tests/actors/peer_identity_test.cpp and its neighbours test the same with
// the actor.

#include "raft/peer_table.hpp"

#include <gtest/gtest.h>

namespace troupe::raft::peer_table_tests {
namespace {

struct peer_table_test : testing::Test {
  peer_table_test() {
    for (auto* name : {"n1", "n2", "n3"})
      known.newest.members.push_back(node(name, known.newest.members.size() + 1));
    known.newest.cluster = {7, 7};
    known.newest_at = {term_t{1}, index_t{1}};
    commit();
  }
  static member node(const std::string& name, std::uint64_t storage) {
    return {node_id{name}, {0, storage}, name + ":7000", name + ":8000", true};
  }
  void commit() {
    known.committed = known.newest;
    known.committed_at = known.newest_at;
    table.set_members(known);
    table.ready();
  }
  void greet(const member& who, bool joining = false) {
    hello h{who, {}, {}, joining, {}};
    if (!joining) h.record = {known.committed, true}, h.listed_at = known.committed_at;
    table.greeted(who.peer_address, h);
  }
  void connect(const member& who, std::uint64_t process = 1) {
    table.connected(who.peer_address, incarnation_t{process});
    greet(who);
  }
  /// The actions of one kind since the last call.
  template <class Action>
  std::vector<Action> all() {
    std::vector<Action> out;
    for (auto& a : table.ready())
      if (auto* found = std::get_if<Action>(&a)) out.push_back(*found);
    return out;
  }

  known_members known;
  peer_table table{node("n1", 1), feature_level_first};
};

TEST_F(peer_table_test, a_member_is_admitted_before_the_core_hears_of_it) {
  connect(node("n2", 2), 5);
  std::vector<std::string> order;
  for (auto& a : table.ready()) {
    if (std::holds_alternative<connection_checked>(a)) order.push_back("checked");
    if (auto* up = std::get_if<peer_up>(&a)) {
      order.push_back("up");
      EXPECT_EQ(up->identity, node("n2", 2));
      EXPECT_EQ(up->process, incarnation_t{5});
    }
  }
  EXPECT_EQ(order, (std::vector<std::string>{"checked", "up"}));
  EXPECT_TRUE(table.is_admitted("n2:7000"));
}

TEST_F(peer_table_test, two_admitted_nodes_do_not_greet_each_other_for_ever) {
  table.tick(10'000);
  connect(node("n2", 2));
  table.ready();
  greet(node("n2", 2));
  EXPECT_TRUE(all<send_hello>().empty());
  table.tick(10'000 + hello_period_ms);
  greet(node("n2", 2));
  EXPECT_EQ(all<send_hello>().size(), 1u) << "our hello may have been lost";
}

TEST_F(peer_table_test, a_process_whose_disk_lost_entries_is_dismissed_and_its_successor_is_not) {
  connect(node("n2", 2), 5);
  table.log_lost(node_id{"n2"}, incarnation_t{5});
  EXPECT_FALSE(table.is_admitted("n2:7000"));
  connect(node("n2", 2), 6);
  EXPECT_TRUE(table.is_admitted("n2:7000"));
}

TEST_F(peer_table_test, a_joiner_is_reported_until_it_disconnects) {
  auto n4 = node("n4", 4);
  table.connected(n4.peer_address, incarnation_t{1});
  greet(n4, true);
  greet(n4, true);
  auto changes = all<joiner_changed>();
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_TRUE(changes[0].connected);
  EXPECT_TRUE(table.wanted_addresses().contains(n4.peer_address));
  table.disconnected(n4.peer_address);
  changes = all<joiner_changed>();
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_FALSE(changes[0].connected);
  EXPECT_FALSE(table.wanted_addresses().contains(n4.peer_address));
}

TEST_F(peer_table_test, a_removed_member_is_admitted_until_its_farewell_is_over) {
  table.tick(10'000);
  auto n3 = node("n3", 3);
  connect(n3);
  known.newest.members.pop_back();
  known.newest_at.index = index_t{9};
  commit();
  table.tick(70'000);
  EXPECT_TRUE(table.is_admitted(n3.peer_address)) << "this node was halted, and n3 has not heard it yet";
  table.tick(70'000 + farewell_ms);
  EXPECT_FALSE(table.is_admitted(n3.peer_address));
  EXPECT_EQ(all<peer_down>().size(), 1u);
}

} // namespace
} // namespace troupe::raft::peer_table_tests
