// Tests of the store actor in actor systems that belong to the program, against fake nodes on loopback.

#include "client/store_actor.hpp"
#include "tests/client/fake_node.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <thread>

namespace troupe::client::testing::store_actor_tests {

namespace {

using namespace std::chrono_literals;

/// A message type of the program.
struct own_message {
  int number = 0;
};
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, own_message& x) {
  return f(caf::meta::type_name("own_message"), x.number);
}

struct program_config : caf::actor_system_config {
  explicit program_config(const std::function<void(caf::actor_system_config&)>& prepare) {
    std::string name = "program";
    char* argv[] = {name.data(), nullptr};
    parse(1, argv, "/dev/null");
    prepare(*this);
  }
};

class store_actor_test : public ::testing::Test {
protected:
  std::shared_ptr<fake_cluster> cluster = std::make_shared<fake_cluster>();

  std::uint64_t sessions() {
    std::lock_guard hold{cluster->lock};
    return cluster->state.m.sessions();
  }

  /// The result of `what`, or the error.
  template <class Done, class Request>
  static caf::expected<Done> ask(caf::scoped_actor& self, const store_actor& store, Request what) {
    caf::expected<Done> out = caf::error{caf::sec::runtime_error};
    self->request(store, 30s, std::move(what))
        .receive([&](Done& done) { out = std::move(done); }, [&](caf::error& why) { out = std::move(why); });
    return out;
  }

  /// Why spawn_store() refuses an actor system with this configuration; empty: it does not.
  static std::string refusal(const std::function<void(caf::actor_system_config&)>& prepare,
                             const client_options& options = {}) {
    program_config config{prepare};
    caf::actor_system system{config};
    auto store = spawn_store(system, {"127.0.0.1:1"}, options);
    if (!store) {
      EXPECT_TRUE(store.error() == failure_kind::invalid);
      return failure_of(store.error())->detail;
    }
    caf::anon_send_exit(*store, caf::exit_reason::kill);
    return {};
  }
};

TEST_F(store_actor_test, an_error_carries_the_whole_failure) {
  for (const bool no_room : {false, true}) {
    const failure why{failure_kind::unavailable, "the disk is full", no_room};
    EXPECT_EQ(failure_of(make_error(why)), why);
  }
}

TEST_F(store_actor_test, answers_actors_with_typed_results_and_errors) {
  fake_node node{cluster, [](const request&) { return reaction::serve; }};
  program_config config{[](auto& c) { configure(c); }};
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  const auto store = spawn_store(system, {node.address()});
  ASSERT_TRUE(store) << system.render(store.error());
  const auto put = ask<put_done>(self, *store, put_request{.key = "k", .value = blob{"v"}});
  ASSERT_TRUE(put) << system.render(put.error());
  EXPECT_TRUE(put->created);
  EXPECT_EQ(ask<get_done>(self, *store, get_request{"k"})->found->value.view(), "v");

  const auto again = ask<put_done>(self, *store, put_request{.key = "k", .when = {.absent = true}});
  ASSERT_FALSE(again);
  EXPECT_TRUE(again.error() == failure_kind::conflict);
  EXPECT_FALSE(again.error() == failure_kind::unavailable);
  EXPECT_EQ(system.render(again.error()).substr(0, 10), "conflict: ");
  search_request without_query;
  EXPECT_TRUE(ask<search_result>(self, *store, without_query).error() == failure_kind::invalid);

  EXPECT_EQ(sessions(), 1U);
  self->send_exit(*store, caf::exit_reason::user_shutdown);
  self->wait_for(*store);
  EXPECT_EQ(sessions(), 0U) << "an exit message closes the session";
}

TEST_F(store_actor_test, answers_open_requests_when_it_is_killed) {
  std::atomic<bool> asked = false;
  fake_node silent{cluster, [&](const request& r) {
                     auto* write = std::get_if<write_request>(&r.body);
                     const auto c = write ? decode_command(write->command.view()) : command{};
                     if (!write || !c || !std::holds_alternative<transaction>(c->body))
                       return reaction::serve;
                     asked = true;
                     return reaction::ignore;
                   }};
  program_config config{[](auto& c) { configure(c); }};
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  const auto store = spawn_store(system, {silent.address()}, {.timeout = 10min});
  ASSERT_TRUE(store);
  auto open = self->request(*store, 30s, put_request{.key = "k"});
  const auto deadline = std::chrono::steady_clock::now() + 20s;
  while (!asked && std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  ASSERT_TRUE(asked);
  self->send_exit(*store, caf::exit_reason::kill);
  open.receive([](put_done&) { FAIL() << "nobody has answered"; },
               [](caf::error& why) { EXPECT_TRUE(why == failure_kind::outcome_unknown); });
}

TEST_F(store_actor_test, refuses_actor_systems_whose_settings_cannot_work) {
  const auto with = [](const char* name, auto value) {
    return [=](caf::actor_system_config& c) {
      configure(c);
      c.set(name, value);
    };
  };
  EXPECT_EQ(refusal([](auto& c) { configure(c); }), "");
  EXPECT_NE(refusal([](auto&) {}).find("configure()"), std::string::npos);
  EXPECT_NE(refusal([](auto& c) {
              c.template add_message_type<own_message>("troupe::client_requests");
              configure(c);
            }).find("configure()"),
            std::string::npos);
  const std::string heartbeat = "middleman.heartbeat-interval";
  EXPECT_EQ(refusal(with("middleman.heartbeat-interval", caf::timespan{0ms})).find(heartbeat), 0U);
  EXPECT_EQ(refusal(with("middleman.heartbeat-interval", caf::timespan{3s})).find(heartbeat), 0U);
  EXPECT_EQ(refusal(with("middleman.connection-timeout", caf::timespan{400ms}))
                .find("middleman.connection-timeout"),
            0U);
  EXPECT_EQ(refusal(with("middleman.connection-timeout", caf::timespan{0ms})), "");
  using names = std::vector<std::string>;
  EXPECT_EQ(refusal(with("middleman.app-identifiers", names{"mine"})).find("middleman.app-identifiers"), 0U);
  EXPECT_EQ(refusal(with("middleman.app-identifiers", names{"mine", "generic-caf-app"})), "");
}

} // namespace

} // namespace troupe::client::testing::store_actor_tests
