// The link manager: it creates links to wanted addresses and for nodes that say hello, and ends unwanted
// ones.

#include "actors/cluster/link_manager_actor.hpp"
#include "tests/actors/actor_samples.hpp"
#include "tests/actors/actor_stage.hpp"

namespace troupe::test::link_manager_tests {
namespace {

/// In place of a link: records the hellos that are delegated to it, and ends when it is told to.
peer_link_actor::behavior_type fake_link(peer_link_actor::pointer self, std::string address,
                                         std::shared_ptr<std::vector<std::string>> greeted) {
  return {
      [=](const link_hello& h,
          const caf::strong_actor_ptr& p) -> caf::result<link_hello, caf::strong_actor_ptr> {
        greeted->push_back(address);
        return {h, p};
      },
      [](const link_frame&) {},
      [](const link_ack&) {},
      [=](const link_send&) { self->quit(caf::sec::runtime_error); },
      [](const link_send_handshake&) {},
      [](const link_identity&) {},
      [=](const tick&) { greeted->push_back("tick " + address); },
  };
}

class link_manager_test : public testing::Test {
protected:
  void SetUp() override {
    link_manager_options o;
    o.addresses = {"n1:7000", "n2:7000"};
    o.make = [this](const std::string& address) {
      if (address == "nonsense") return peer_link_actor{};
      ++made[address];
      return s.system.spawn(fake_link, address, greeted);
    };
    o.strangers_max = 2;
    o.unwanted_ms = 1'000;
    o.restarts_max = 2;
    manager = s.spawn(link_manager_behavior, o, peer_identity.as<peer_identity_actor>());
  }
  void want(std::set<std::string> addresses) {
    peer_identity.tell(manager, wanted_peers{std::move(addresses)});
    s.run();
  }
  void hello_from(const std::string& address) {
    remote.tell(manager, link_hello{peer_protocol_version, address, "n0:7000", 1, 1}, remote.pointer());
    s.run();
  }
  void tick_to(std::int64_t ms) {
    peer_identity.tell(manager, at_ms(ms));
    s.run();
  }
  std::set<std::string> links() {
    std::set<std::string> out;
    for (auto& [address, link] : peer_identity.last<links_ready>().links)
      out.insert(address);
    return out;
  }
  void break_link(const std::string& address) {
    peer_identity.tell(peer_identity.last<links_ready>().links.at(address), link_send{});
    s.run();
  }
  using set = std::set<std::string>;

  stage s;
  probe peer_identity{s};
  probe remote{s};
  std::shared_ptr<std::vector<std::string>> greeted = std::make_shared<std::vector<std::string>>();
  std::map<std::string, int> made;
  link_manager_actor manager;
};

TEST_F(link_manager_test, begins_with_the_links_of_the_cluster_file) {
  EXPECT_EQ(links(), (set{"n1:7000", "n2:7000"}));
  EXPECT_EQ(peer_identity.last<links_ready>().manager, manager);
  hello_from("n2:7000");
  EXPECT_EQ(*greeted, std::vector<std::string>{"n2:7000"});
  tick_to(25);
  EXPECT_EQ(greeted->size(), 3u) << "ticks are passed on";
}

TEST_F(link_manager_test, links_come_with_the_members_and_go_after_a_while) {
  want({"n2:7000", "n3:7000", "nonsense"});
  EXPECT_EQ(links(), (set{"n1:7000", "n2:7000", "n3:7000"}));
  tick_to(60'000);
  tick_to(60'999);
  EXPECT_EQ(links().size(), 3u);
  tick_to(61'000);
  EXPECT_EQ(links(), (set{"n2:7000", "n3:7000"}));
  EXPECT_FALSE(peer_identity.last<link_state>().up);
  EXPECT_EQ(peer_identity.last<link_state>().address, "n1:7000");
  want({"n1:7000"});
  EXPECT_EQ(made["n1:7000"], 2);
}

TEST_F(link_manager_test, a_stranger_has_some_time_to_show_who_it_is) {
  hello_from("n9:7000");
  EXPECT_EQ(*greeted, std::vector<std::string>{"n9:7000"});
  tick_to(60'000);
  EXPECT_TRUE(links().contains("n9:7000")) << "it came before the first tick";
  want({"n9:7000"});
  for (std::int64_t ms = 61'000; ms <= 65'000; ms += 1'000)
    tick_to(ms);
  EXPECT_EQ(links(), set{"n9:7000"});
  want({});
  tick_to(65'050);
  EXPECT_EQ(links(), set{"n9:7000"});
  tick_to(66'050);
  EXPECT_TRUE(links().empty());
}

TEST_F(link_manager_test, more_strangers_than_allowed_are_refused) {
  for (auto* address : {"a:1", "b:1", "c:1"})
    hello_from(address);
  EXPECT_EQ(links().size(), 4u);
  EXPECT_EQ(remote.count<caf::error>(), 1u);
  hello_from("n1:7000");
  EXPECT_EQ(remote.count<caf::error>(), 1u) << "the limit does not apply to members";
}

TEST_F(link_manager_test, a_link_that_ends_is_started_again_but_not_for_ever) {
  caf::scoped_actor watcher{s.system};
  watcher->monitor(manager);
  for (int i = 0; i < 2; ++i) {
    break_link("n1:7000");
    EXPECT_EQ(made["n1:7000"], 2 + i);
    EXPECT_FALSE(peer_identity.last<link_state>().up);
  }
  break_link("n1:7000");
  EXPECT_EQ(made["n1:7000"], 3);
  EXPECT_TRUE(watcher->has_next_message() || !watcher->mailbox().empty()) << "the supervisor decides";
}

TEST_F(link_manager_test, links_end_with_their_keeper) {
  auto link = peer_identity.last<links_ready>().links.at("n1:7000");
  probe watcher{s};
  peer_identity.tell(manager,
                     caf::exit_msg{peer_identity.pointer()->address(), caf::exit_reason::user_shutdown});
  s.run();
  hello_from("n1:7000");
  EXPECT_TRUE(greeted->empty());
  watcher.tell(link, at_ms(5));
  s.run();
  EXPECT_TRUE(greeted->empty()) << "a link outlived its manager";
}

} // namespace
} // namespace troupe::test::link_manager_tests
