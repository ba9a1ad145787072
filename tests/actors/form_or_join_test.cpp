// --form-or-join in the cases that need an exact order of messages. tests/process has the ordinary ones.

#include "tests/actors/peer_identity_stage.hpp"

namespace troupe::test::form_or_join_tests {
namespace {

class form_or_join_test : public peer_identity_test {
protected:
  /// Starts n3 with an empty data directory, and connects it to n1.
  void start_renewed() {
    renewed.options.form_or_join = true;
    renewed.start();
    renewed.link("n1:7000", true);
    renewed.sent_to("n1:7000");
  }
  bool says_that_it_waits() {
    auto sent = renewed.sent_to("n1:7000");
    auto* greeting = sent.empty() ? nullptr : std::get_if<raft::hello>(&sent.back());
    return greeting && greeting->joining;
  }
  membership with_renewed(bool voter) {
    auto members = formed();
    members.members.back() = renewed.options.self;
    members.members.back().voter = voter;
    return members;
  }

  box renewed{s, "n3", 33, list};
};

TEST_F(form_or_join_test, a_node_that_is_refused_before_any_hello_waits_to_be_added) {
  form();
  start_renewed();
  renewed.receive("n1:7000", raft::hello_refused{raft::hello_verdict::replaced_storage, "no", formed()});
  EXPECT_FALSE(renewed.failure());
  EXPECT_TRUE(says_that_it_waits());
  EXPECT_FALSE(renewed.on_disk());
}

TEST_F(form_or_join_test, a_node_that_waits_to_join_one_cluster_accepts_no_other) {
  form();
  start_renewed();
  auto first = formed();
  renewed.receive("n1:7000", n1.hello_of(&first));
  auto second = with_renewed(true);
  second.cluster = cluster_id{7, 7};
  renewed.receive("n1:7000", raft::propose_membership{second});
  EXPECT_FALSE(renewed.on_disk());
  EXPECT_TRUE(says_that_it_waits());
}

TEST_F(form_or_join_test, a_cluster_at_an_unlisted_address_is_ignored) {
  form();
  renewed.links.emplace("other:7000", s);
  start_renewed();
  auto theirs = formed();
  renewed.receive("other:7000", n1.hello_of(&theirs));
  renewed.tick_to(5'000);
  EXPECT_FALSE(says_that_it_waits());
  EXPECT_EQ(renewed.raft.last<cluster_forming>().missing, "the node at n1:7000 and the node at n2:7000");
}

TEST_F(form_or_join_test, a_node_joins_if_it_was_added_while_it_was_down) {
  form();
  start_renewed();
  auto later = with_renewed(false);
  renewed.receive("n1:7000", n1.hello_of(&later)); // a member that joined after that
  EXPECT_FALSE(renewed.failure());
  renewed.receive("n1:7000", raft::formed_membership{later, {term_t{2}, index_t{9}}});
  ASSERT_EQ(renewed.raft.count<cluster_formed>(), 1u);
  EXPECT_TRUE(renewed.raft.last<cluster_formed>().joined);
}

TEST_F(form_or_join_test, a_voter_whose_directory_lacks_its_cluster_fails_to_start) {
  form();
  start_renewed();
  auto forgotten = with_renewed(true);
  renewed.receive("n1:7000", n1.hello_of(&forgotten));
  ASSERT_TRUE(renewed.failure());
  EXPECT_EQ(renewed.failure()->code, exit_code::refused);
}

TEST_F(form_or_join_test, a_node_that_lost_its_directory_during_bootstrap_says_how_to_start_over) {
  form();
  start_renewed();
  auto greeting = n1.hello_of();
  greeting.record = {formed(), false};
  renewed.receive("n1:7000", greeting);
  renewed.receive("n1:7000", greeting); // repeated once a second
  EXPECT_FALSE(renewed.failure());
  EXPECT_NE(renewed.raft.last<cluster_forming>().waits.find("remove all their data directories"),
            std::string::npos);
}

} // namespace
} // namespace troupe::test::form_or_join_tests
