// The bootstrap of a cluster. Each test is one way in which a cluster forms, or must not form.

#include "tests/raft/bootstrap_cluster.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::raft::bootstrap_tests {
namespace {

using testing::HasSubstr;

void expect_all_formed(bootstrap_cluster& c) {
  const membership* first = nullptr;
  for (auto& [address, n] : c.nodes()) {
    ASSERT_EQ(n.process->state(), bootstrap_state::formed) << address << ": " << n.process->problem();
    ASSERT_TRUE(n.folder.formed);
    if (!first) first = &*n.folder.accepted;
    EXPECT_EQ(*n.folder.accepted, *first);
  }
  ASSERT_EQ(first->members.size(), c.nodes().size());
  for (auto& [address, n] : c.nodes())
    EXPECT_EQ(*first->find(n.self.id), n.self);
}

TEST(bootstrap, one_node_forms_at_once) {
  bootstrap_cluster c(1);
  c.start(1);
  EXPECT_EQ(c.state(1), bootstrap_state::waiting);
  c.finish_write(c.address_of(1));
  expect_all_formed(c);
}

TEST(bootstrap, a_founder_waits_for_the_verdict_of_a_formed_node_that_calls_while_it_listens) {
  const member self{node_id{"n1"}, {1, 1}, "n1:7000", "n1:8000", true};
  const member former{node_id{"n1"}, {9, 9}, "n1:7000", "n1:8000", true};
  const member caller{node_id{"n2"}, {2, 2}, "n2:7000", "n2:8000", true};
  const membership grown{{7, 7}, {former, caller}};
  for (const bool is_still_member : {true, false}) {
    bootstrap founder{self, {self.peer_address}, {}, {8, 8}, /*listens=*/true};
    founder.step(caller.peer_address, hello{caller, {}, {grown, true}});
    founder.end_listening();
    const auto asked = founder.ready();
    EXPECT_FALSE(asked.persist);
    EXPECT_TRUE(std::holds_alternative<hello>(asked.messages.at(0).body));
    founder.step(caller.peer_address,
                 hello_refused{{}, "", is_still_member ? grown : membership{{7, 7}, {caller}}});
    EXPECT_EQ(founder.state() == bootstrap_state::replaced_storage, is_still_member);
    EXPECT_NE(founder.ready().persist.has_value(), is_still_member);
  }
}

TEST(bootstrap, three_nodes_form_when_all_have_met) {
  bootstrap_cluster c(3);
  c.start(1);
  c.start(2);
  c.settle();
  EXPECT_EQ(c.state(1), bootstrap_state::waiting);
  EXPECT_EQ(c.at(1).process->missing(), std::vector<std::string>{c.address_of(3)});
  EXPECT_FALSE(c.at(1).folder.accepted);
  c.start(3);
  c.settle();
  expect_all_formed(c);
}

TEST(bootstrap, nothing_is_told_before_it_is_durable) {
  bootstrap_cluster c(3);
  c.start_all();
  auto deliver_everything = [&] {
    for (int round = 0; round < 20; ++round)
      for (int a = 1; a <= 3; ++a)
        for (int b = 1; b <= 3; ++b)
          while (c.deliver(c.address_of(a), c.address_of(b))) {
          }
  };
  deliver_everything();
  // The node with the lowest id is writing its proposal, and has not sent it yet.
  EXPECT_TRUE(c.at(1).writing);
  EXPECT_FALSE(c.at(2).writing || c.at(3).writing);
  c.finish_write(c.address_of(1));
  deliver_everything();
  EXPECT_TRUE(c.at(2).writing && c.at(3).writing);
  c.finish_write(c.address_of(2));
  deliver_everything();
  for (int i = 1; i <= 3; ++i)
    EXPECT_EQ(c.state(i), bootstrap_state::waiting);
  EXPECT_FALSE(c.at(1).writing) << "formed before the third accepted";
  EXPECT_FALSE(c.at(2).writing) << "formed before the third accepted";
}

TEST(bootstrap, restart_at_every_step_forms_the_same_cluster) {
  // Carry out `steps` writes and deliveries, restart one node without its unfinished write, and continue.
  for (int victim = 1; victim <= 3; ++victim)
    for (int steps = 0; steps < 40; ++steps) {
      bootstrap_cluster c(3);
      c.start_all();
      int done = 0;
      for (int round = 0; round < 40 && done < steps; ++round)
        for (int a = 1; a <= 3 && done < steps; ++a) {
          done += c.finish_write(c.address_of(a));
          for (int b = 1; b <= 3 && done < steps; ++b)
            done += c.deliver(c.address_of(a), c.address_of(b));
        }
      c.stop(c.address_of(victim));
      c.start(victim);
      c.settle();
      c.tick_all();
      c.settle();
      expect_all_formed(c);
    }
}

TEST(bootstrap, wiped_member_of_a_formed_cluster_is_told_that_its_storage_was_replaced) {
  for (int victim = 1; victim <= 3; ++victim) {
    bootstrap_cluster c(3);
    c.start_all();
    c.settle();
    c.stop(c.address_of(victim));
    c.wipe(c.address_of(victim));
    c.start(victim);
    c.settle();
    EXPECT_EQ(c.state(victim), bootstrap_state::replaced_storage);
    EXPECT_THAT(c.at(victim).process->problem(), HasSubstr("replaced directory"));
    EXPECT_FALSE(c.at(victim).folder.accepted) << "a wiped node must not accept anything";
  }
}

TEST(bootstrap, a_node_may_be_replaced_until_all_have_met) {
  for (int victim = 1; victim <= 2; ++victim) {
    bootstrap_cluster c(3);
    c.start(1);
    c.start(2);
    c.settle();
    c.stop(c.address_of(victim));
    c.wipe(c.address_of(victim));
    EXPECT_EQ(c.at(3 - victim).process->missing().size(), 2u);
    c.start(3);
    c.settle();
    EXPECT_FALSE(c.at(3).folder.accepted) << "the former folder cannot accept anything any more";
    c.start(victim);
    c.settle();
    expect_all_formed(c);
  }
}

TEST(bootstrap, a_refusal_ends_with_the_connection) {
  bootstrap_cluster c(3);
  c.start(1);
  auto& n1 = *c.at(1).process;
  n1.connected(c.address_of(2));
  n1.step(c.address_of(2), hello_refused{hello_verdict::stale_list, "the list is another one", {}});
  EXPECT_EQ(n1.problem(), "the list is another one");
  n1.disconnected(c.address_of(2));
  EXPECT_EQ(n1.problem(), "");
}

TEST(bootstrap, member_wiped_while_the_cluster_forms_never_joins) {
  bootstrap_cluster c(3);
  c.start_all();
  for (int round = 0; round < 10; ++round)
    for (int a = 1; a <= 3; ++a)
      for (int b = 1; b <= 3; ++b)
        c.deliver(c.address_of(a), c.address_of(b));
  ASSERT_TRUE(c.finish_write(c.address_of(1))); // n1 proposes, and only n2 accepts
  while (c.deliver(c.address_of(1), c.address_of(2))) {
  }
  ASSERT_TRUE(c.finish_write(c.address_of(2)));
  c.stop(c.address_of(3));
  c.wipe(c.address_of(3));
  c.start(3);
  c.settle();
  c.tick_all();
  c.settle();
  EXPECT_EQ(c.state(3), bootstrap_state::replaced_storage);
  EXPECT_EQ(c.state(1), bootstrap_state::waiting);
  EXPECT_THAT(c.at(1).process->problem(), HasSubstr("n3 at host3:7000"));
}

TEST(bootstrap, the_others_form_though_the_coordinator_was_wiped_after_its_proposal) {
  bootstrap_cluster c(3);
  c.start_all();
  for (int round = 0; round < 10; ++round)
    for (int a = 1; a <= 3; ++a)
      for (int b = 1; b <= 3; ++b)
        c.deliver(c.address_of(a), c.address_of(b));
  ASSERT_TRUE(c.finish_write(c.address_of(1)));
  while (c.deliver(c.address_of(1), c.address_of(2))) {
  }
  while (c.deliver(c.address_of(1), c.address_of(3))) {
  }
  c.stop(c.address_of(1));
  c.wipe(c.address_of(1));
  c.settle();
  EXPECT_EQ(c.state(2), bootstrap_state::formed);
  EXPECT_EQ(c.state(3), bootstrap_state::formed);
  c.start(1);
  c.settle();
  EXPECT_EQ(c.state(1), bootstrap_state::replaced_storage);
}

TEST(bootstrap, late_member_is_taught) {
  bootstrap_cluster c(3);
  c.start_all();
  for (int i = 0; i < 200 && c.state(1) != bootstrap_state::formed; ++i)
    for (int a = 1; a <= 3; ++a) {
      c.finish_write(c.address_of(a));
      for (int b = 1; b <= 3; ++b)
        // After n3 has accepted it receives no more messages, and it never receives any from n2.
        if (!(b == 3 && (a == 2 || c.at(3).folder.accepted))) c.deliver(c.address_of(a), c.address_of(b));
    }
  ASSERT_EQ(c.state(1), bootstrap_state::formed);
  c.stop(c.address_of(3));
  ASSERT_FALSE(c.at(3).folder.formed);
  c.start(3);
  c.settle();
  expect_all_formed(c);
}

TEST(bootstrap, differing_lists_are_named_and_waited_out) {
  bootstrap_cluster c(3);
  c.at(2).addresses = {c.address_of(1), c.address_of(2)};
  c.start_all();
  c.settle();
  EXPECT_EQ(c.state(1), bootstrap_state::waiting);
  EXPECT_THAT(c.at(1).process->problem(), HasSubstr("n2 at host2:7000 lists host1:7000, host2:7000"));
  EXPECT_THAT(c.at(3).process->problem(), HasSubstr("n2 at host2:7000"));
  EXPECT_FALSE(c.at(1).folder.accepted);
  // The file is put right and the node restarted.
  c.stop(c.address_of(2));
  c.at(2).addresses = c.at(1).addresses;
  c.start(2);
  c.settle();
  expect_all_formed(c);
}

TEST(bootstrap, two_nodes_claiming_one_id_are_named) {
  bootstrap_cluster c(3);
  c.at(3).self.id = node_id{"n2"};
  c.start_all();
  c.settle();
  EXPECT_THAT(c.at(1).process->problem(), HasSubstr("n2 is claimed by both host2:7000 and host3:7000"));
  EXPECT_THAT(c.at(2).process->problem(), HasSubstr("n2 is claimed by both"));
  for (int i = 1; i <= 3; ++i)
    EXPECT_FALSE(c.at(i).folder.accepted);
}

TEST(bootstrap, copied_folder_is_named) {
  bootstrap_cluster c(3);
  c.at(3).self.storage = c.at(2).self.storage;
  c.start_all();
  c.settle();
  EXPECT_THAT(c.at(1).process->problem(), HasSubstr("same storage id"));
  for (int i = 1; i <= 3; ++i)
    EXPECT_FALSE(c.at(i).folder.accepted);
}

TEST(bootstrap, an_accepted_membership_is_never_exchanged) {
  bootstrap_cluster c(3);
  c.start_all();
  c.settle();
  auto& n = c.at(2);
  bootstrap again(n.self, n.addresses, {n.folder.accepted, false}, cluster_id{1, 1});
  auto other = *n.folder.accepted;
  other.cluster = {5, 5};
  again.step(c.address_of(1), propose_membership{other});
  again.step(c.address_of(3), accepted_membership{other});
  auto out = again.ready();
  EXPECT_FALSE(out.persist);
  for (auto& m : out.messages)
    EXPECT_FALSE(std::holds_alternative<accepted_membership>(m.body));
  again.step(c.address_of(1), formed_membership{other});
  EXPECT_FALSE(again.ready().persist);
}

TEST(bootstrap, a_proposal_that_names_us_otherwise_is_not_accepted) {
  bootstrap_cluster c(3);
  auto& n = c.at(2);
  membership v{{1, 1}, {c.at(1).self, c.at(2).self, c.at(3).self}};
  auto accepts = [&](const membership& offered) {
    bootstrap f(n.self, n.addresses, {}, cluster_id{1, 2});
    f.step(c.address_of(1), propose_membership{offered});
    return f.ready().persist.has_value();
  };
  EXPECT_TRUE(accepts(v));
  auto w = v;
  w.members[1].storage = {1, 77};
  EXPECT_FALSE(accepts(w));
  w = v;
  w.members[1].http_address = "elsewhere:1";
  EXPECT_FALSE(accepts(w));
  w = v;
  w.members.pop_back();
  EXPECT_FALSE(accepts(w));
  w = v;
  w.members[2].id = w.members[1].id;
  EXPECT_FALSE(accepts(w));
}

TEST(bootstrap, folder_of_another_node_is_refused) {
  bootstrap_cluster c(3);
  c.start_all();
  c.settle();
  auto self = c.at(2).self;
  self.id = node_id{"n9"};
  bootstrap f(self, c.at(2).addresses, c.at(2).folder, cluster_id{1, 1});
  EXPECT_EQ(f.state(), bootstrap_state::foreign_folder);
  EXPECT_THAT(f.problem(), HasSubstr("belongs to node n2"));
}

TEST(bootstrap, formed_without_our_acceptance_is_a_damaged_folder) {
  bootstrap_cluster c(3);
  c.start_all();
  c.settle();
  bootstrap f(c.at(2).self, c.at(2).addresses, {}, cluster_id{1, 1});
  f.step(c.address_of(1), formed_membership{*c.at(1).folder.accepted});
  EXPECT_EQ(f.state(), bootstrap_state::foreign_folder);
  EXPECT_FALSE(f.ready().persist);
}

TEST(bootstrap, stranger_gets_an_answer_that_names_the_list) {
  bootstrap_cluster c(2);
  bootstrap f(c.at(1).self, c.at(1).addresses, {}, cluster_id{1, 1});
  f.ready();
  member stranger{node_id{"n7"}, {1, 1}, "host7:7000", "host7:8000", true};
  f.step("host7:7000", hello{stranger, {"host1:7000", "host7:7000"}, {}});
  auto out = f.ready();
  ASSERT_EQ(out.messages.size(), 1u);
  auto& refused = std::get<hello_refused>(out.messages[0].body);
  EXPECT_EQ(refused.reason, hello_verdict::stale_list);
  EXPECT_THAT(refused.sentence, HasSubstr("does not list n7 at host7:7000"));
}

TEST(first_entry, is_the_same_on_every_node) {
  membership v{{1, 2}, {{node_id{"n1"}, {3, 4}, "a:1", "a:2", true}}};
  auto e = first_entry(v);
  EXPECT_EQ(e.index, index_t{1});
  EXPECT_EQ(e.term, first_hard_state().term);
  EXPECT_EQ(e.kind, entry_kind::membership);
  EXPECT_EQ(e, first_entry(v));
  EXPECT_EQ(decode<membership>(e.payload.view(), "membership").value(), v);
}

} // namespace
} // namespace troupe::raft::bootstrap_tests
