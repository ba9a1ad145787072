// The peer identity actor when members are added and removed.

#include "tests/actors/peer_identity_stage.hpp"

namespace troupe::test::joining_tests {
namespace {

/// Three nodes that have formed a cluster, and a fourth that waits to be added.
class joining_test : public peer_identity_test {
protected:
  void SetUp() override {
    form();
    known.newest = known.committed = formed();
    known.newest_at = known.committed_at = {term_t{1}, index_t{1}};
    n4.options.join = true;
    n1.links.emplace("n4:7000", s);
    tell_links();
    n1.raft.clear();
  }
  /// Reports the present links of n1 to its actor, as the link manager does.
  void tell_links() {
    links_ready ready;
    for (auto& [address, link] : n1.links)
      ready.links[address] = link.as<peer_link_actor>();
    ready.manager = manager.as<link_manager_actor>();
    n1.supervisor.tell(n1.actor, ready);
  }
  void meet() {
    n4.start();
    n1.link("n4:7000", true);
    n4.link("n1:7000", true);
    talk({&n1, &n4});
  }
  /// Reports the membership in the log of n1.
  void tell(bool committed) {
    if (committed) known.committed = known.newest, known.committed_at = known.newest_at;
    n1.raft.tell(n1.actor, members_known{known});
    s.run();
  }
  void add_n4() {
    auto who = n4.options.self;
    who.voter = false;
    known.newest.members.push_back(who);
    known.newest_at = {term_t{2}, index_t{7}};
  }
  void remove(const char* id) {
    std::erase_if(known.newest.members, [&](auto& m) { return m.id == node_id{id}; });
    known.newest_at = {term_t{2}, index_t{8}};
  }

  raft::known_members known;
  probe manager{s};
  box n4{s, "n4", 4, {"n1:7000", "n4:7000"}};
};

TEST_F(joining_test, a_read_replica_greets_no_version_below_the_floor) {
  n4.options.self.storage.high = read_replica_mark;
  n4.start();
  n4.link("n1:7000", true);
  n4.tick_to(10'000);
  auto greeting = n1.hello_of(&known.committed);
  for (const auto level : {feature_level_floor - 1, feature_level_floor}) {
    greeting.known_level = level;
    n4.receive("n1:7000", greeting);
    EXPECT_EQ(n4.sent_to("n1:7000").empty(), level < feature_level_floor);
  }
}

TEST_F(joining_test, a_node_that_waits_forms_nothing_and_is_shown_to_raft) {
  meet();
  EXPECT_EQ(n4.raft.count<cluster_formed>(), 0u);
  ASSERT_EQ(n1.raft.count<joiner_state>(), 1u);
  EXPECT_EQ(n1.raft.last<joiner_state>().node, n4.options.self);
  EXPECT_TRUE(n1.raft.last<joiner_state>().connected);
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u) << "it is not admitted";
  for (std::int64_t t = 1'000; t <= 3'000; t += 1'000) {
    n4.tick_to(t);
    talk({&n1, &n4});
  }
  EXPECT_EQ(n1.raft.count<joiner_state>(), 1u) << "reported once";
  n1.link("n4:7000", false);
  EXPECT_FALSE(n1.raft.last<joiner_state>().connected);
}

TEST_F(joining_test, it_begins_when_the_membership_that_names_it_is_committed) {
  meet();
  add_n4();
  tell(false);
  talk({&n1, &n4});
  EXPECT_EQ(n4.raft.count<cluster_formed>(), 0u) << "an uncommitted membership may be undone";
  tell(true);
  talk({&n1, &n4});
  ASSERT_EQ(n4.raft.count<cluster_formed>(), 1u);
  EXPECT_TRUE(n4.raft.last<cluster_formed>().joined);
  n4.disk.crash(crash_mode::drop_unsynced);
  ASSERT_TRUE(n4.on_disk());
  EXPECT_TRUE(n4.on_disk()->bootstrap.formed && n4.on_disk()->log_started)
      << "from its first vote on, a missing log is a lost one";
  EXPECT_EQ(n4.on_disk()->joined_at, known.committed_at);
  EXPECT_FALSE(n1.raft.last<joiner_state>().connected);
  EXPECT_TRUE(n1.raft.last<peer_state>().up);
  EXPECT_EQ(n1.raft.last<peer_state>().peer, node_id{"n4"});
  EXPECT_EQ(n1.links.at("n4:7000").last<link_identity>().storage, n4.options.self.storage);
  EXPECT_EQ(n4.raft.last<peer_state>().peer, node_id{"n1"}) << "and admits the node that told it";
}

TEST_F(joining_test, a_node_that_was_added_starts_again_as_one) {
  meet();
  add_n4();
  tell(true);
  talk({&n1, &n4});
  n4.restart(*n4.on_disk());
  ASSERT_EQ(n4.raft.count<cluster_formed>(), 1u);
  EXPECT_TRUE(n4.raft.last<cluster_formed>().joined);
}

TEST_F(joining_test, only_the_folder_that_waits_is_added) {
  meet();
  add_n4();
  known.newest.members.back().storage = storage_id{0, 44};
  tell(true);
  talk({&n1, &n4});
  EXPECT_EQ(n4.raft.count<cluster_formed>(), 0u);
  EXPECT_FALSE(n4.failure()) << "it goes on waiting";
}

TEST_F(joining_test, links_follow_the_members) {
  tell(true);
  EXPECT_EQ(manager.last<wanted_peers>().addresses, (std::set<std::string>{"n2:7000", "n3:7000"}));
  meet();
  EXPECT_TRUE(manager.last<wanted_peers>().addresses.contains("n4:7000")) << "while it waits";
  known.newest.members[1].peer_address = "moved:7000";
  tell(false);
  EXPECT_TRUE(manager.last<wanted_peers>().addresses.contains("moved:7000"));
}

TEST_F(joining_test, a_node_that_waits_learns_where_the_members_are) {
  probe its_manager{s};
  meet();
  links_ready ready;
  for (auto& [address, link] : n4.links)
    ready.links[address] = link.as<peer_link_actor>();
  ready.manager = its_manager.as<link_manager_actor>();
  n4.supervisor.tell(n4.actor, ready);
  s.run();
  EXPECT_EQ(its_manager.last<wanted_peers>().addresses,
            (std::set<std::string>{"n1:7000", "n2:7000", "n3:7000"}))
      << "the leader may not be on its list";
}

TEST_F(joining_test, a_member_is_let_out_when_its_removal_is_committed) {
  remove("n3");
  tell(false);
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u) << "the removal may need its vote";
  n1.tick_to(10'000);
  n3.tick_to(10'000);
  tell(true);
  auto again = n3.hello_of(&known.committed);
  again.listed_at = {term_t{1}, index_t{1}};
  n1.receive("n3:7000", again);
  n1.tick_to(10'250);
  n1.tick_to(11'000);
  talk({&n1, &n3});
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u) << "if it was the leader, it may have to answer a request";
  EXPECT_TRUE(n1.links.at("n3:7000").last<link_identity>().peer);
  n1.tick_to(11'250);
  ASSERT_EQ(n1.raft.count<peer_state>(), 1u);
  EXPECT_FALSE(n1.raft.last<peer_state>().up);
  EXPECT_FALSE(n1.links.at("n3:7000").last<link_identity>().peer) << "its frames are dropped";
  talk({&n1, &n3});
  EXPECT_FALSE(n3.failure()) << "other nodes may wait for its answers";
  n3.tick_to(10'250);
  n3.tick_to(11'250);
  ASSERT_TRUE(n3.failure());
  EXPECT_EQ(n3.failure()->code, exit_code::refused);
  EXPECT_EQ(n3.on_disk()->bootstrap.accepted, known.committed) << "and it does not come back";
}

TEST_F(joining_test, a_removed_node_that_connects_anew_is_refused_at_once) {
  remove("n3");
  n1.link("n3:7000", false);
  tell(true);
  n1.link("n3:7000", true);
  n1.raft.clear();
  n1.sent_to("n3:7000");
  auto late = n3.hello_of(&known.committed);
  late.listed_at = {term_t{1}, index_t{1}};
  n1.receive("n3:7000", late);
  auto answers = n1.sent_to("n3:7000");
  ASSERT_FALSE(answers.empty());
  auto* refusal = std::get_if<raft::hello_refused>(&answers.front());
  ASSERT_TRUE(refusal);
  EXPECT_EQ(refusal->reason, raft::hello_verdict::removed);
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u);
}

TEST_F(joining_test, a_farewell_ends_with_the_link) {
  remove("n3");
  tell(true);
  n1.link("n3:7000", false);
  n1.tick_to(60'000);
  ASSERT_EQ(n1.raft.count<peer_state>(), 1u);
  EXPECT_FALSE(n1.raft.last<peer_state>().up);
}

/// Two nodes with empty folders and the same id at different addresses.
class one_id_for_two : public joining_test {
protected:
  void SetUp() override {
    joining_test::SetUp();
    second.options.join = true;
    second.options.self.id = node_id{"n4"};
    second.options.identity.node = node_id{"n4"};
    n1.links.emplace("n5:7000", s);
    tell_links();
    meet();
    second.start();
    n1.link("n5:7000", true);
    second.link("n1:7000", true);
  }
  /// The refusal that n1 sends to the second node; empty: there is none.
  std::string told() {
    n1.sent_to("n5:7000");
    n1.receive("n5:7000", second.sent_to("n1:7000").at(0));
    for (auto& m : n1.sent_to("n5:7000"))
      if (auto* refusal = std::get_if<raft::hello_refused>(&m)) return refusal->sentence;
    return {};
  }
  void greet_again(std::int64_t ms) {
    second.sent_to("n1:7000");
    second.tick_to(ms);
  }

  box second{s, "n5", 5, {"n1:7000", "n5:7000"}};
};

TEST_F(one_id_for_two, the_first_stays_and_the_second_is_told) {
  auto sentence = told();
  EXPECT_NE(sentence.find("the node at n4:7000 waits to be added under it"), std::string::npos) << sentence;
  ASSERT_EQ(n1.raft.count<joiner_state>(), 1u) << "only the first can be added";
  EXPECT_EQ(n1.raft.last<joiner_state>().node, n4.options.self);
}

TEST_F(one_id_for_two, the_second_is_told_when_the_first_is_a_member) {
  told();
  for (bool committed : {false, true}) {
    if (!committed) add_n4();
    tell(committed);
    greet_again(committed ? 4'000 : 2'000);
    auto sentence = told();
    EXPECT_NE(sentence.find("the node at n4:7000 is a member under it"), std::string::npos) << sentence;
  }
  for (auto& j : n1.raft.all<joiner_state>())
    EXPECT_EQ(j.node.storage, n4.options.self.storage)
        << "it must not be able to replace a member that works";
}

TEST_F(one_id_for_two, the_second_takes_the_place_of_a_first_that_has_gone) {
  told();
  n1.link("n4:7000", false);
  greet_again(2'000);
  auto sentence = told();
  EXPECT_NE(sentence.find("troupe member add n4"), std::string::npos) << sentence;
  EXPECT_EQ(n1.raft.last<joiner_state>().node, second.options.self);
  EXPECT_TRUE(n1.raft.last<joiner_state>().connected);
}

TEST_F(joining_test, a_node_that_sees_its_own_removal_stops_after_a_farewell) {
  n1.tick_to(10'000);
  remove("n1");
  tell(false);
  n1.tick_to(15'000);
  EXPECT_FALSE(n1.failure()) << "it is not committed";
  tell(true);
  n1.tick_to(15'250);
  n1.tick_to(16'000);
  EXPECT_FALSE(n1.failure());
  n1.tick_to(16'250);
  ASSERT_TRUE(n1.failure());
  EXPECT_EQ(n1.failure()->code, exit_code::refused);
}

TEST_F(joining_test, of_two_folders_with_one_id_raft_sends_to_the_one_that_the_members_name) {
  box other{s, "n3", 33, {"n1:7000", "n3b:7000"}};
  other.options.self.peer_address = "n3b:7000";
  n1.links.emplace("n3b:7000", s);
  links_ready ready;
  for (auto& [address, link] : n1.links)
    ready.links[address] = link.as<peer_link_actor>();
  n1.supervisor.tell(n1.actor, ready);
  n1.link("n3b:7000", true);
  auto newer = other.hello_of(&known.newest);
  newer.listed_at = {term_t{2}, index_t{9}};
  n1.receive("n3b:7000", newer);
  EXPECT_EQ(n1.links.at("n3b:7000").last<link_identity>().storage, (storage_id{0, 33}))
      << "this node may lag behind";
  EXPECT_EQ(n1.raft.count<peer_state>(), 0u) << "but the core goes on sending to the known member";
  known.newest.members[2].storage = storage_id{0, 33};
  known.newest_at = {term_t{2}, index_t{9}};
  tell(true);
  auto states = n1.raft.all<peer_state>();
  ASSERT_EQ(states.size(), 2u);
  EXPECT_FALSE(states[0].up);
  EXPECT_TRUE(states[1].up);
  EXPECT_EQ(states[1].identity.storage, (storage_id{0, 33}));
}

} // namespace
} // namespace troupe::test::joining_tests
