// What the front end does for any protocol: limits, lost answers, tokens and logins, stop and restart. The
// node serves both protocols, and the parameter says which one the test's clients speak.

#include "tests/net/http_gateway_fixture.hpp"
#include "tests/net/line_protocol.hpp"
#include "tests/net/protocol_client.hpp"

#include <future>

namespace troupe::net::frontend_tests {
namespace {

using ::testing::HasSubstr;
using namespace test;

class two_protocols : public http_gateway_test {
protected:
  void serve_both(bool ordered = true) {
    api_options api;
    api.timeout_ms = static_cast<std::uint32_t>(settings.request_timeout.count());
    api.bounds.value_bytes_max = settings.value_bytes;
    serve_http(api);
    lines = loop->serve<line_protocol>(std::uint16_t{0}, ordered).value();
  }
  void start_both(bool ordered = true) {
    serve_both(ordered);
    run();
  }
  std::uint16_t port_of(wire spoken) const { return spoken == wire::http ? gateway->port() : lines->port(); }
  protocol_client& connect_by(wire spoken) { return clients.emplace_back(spoken, port_of(spoken)); }
  static watch_result quiet(std::uint64_t revision) {
    return {watch_outcome::ok, revision_t{revision}, nullptr, {}};
  }

  line_protocol* lines = nullptr;
  std::deque<protocol_client> clients;
};

class frontend_test : public two_protocols, public ::testing::WithParamInterface<wire> {
protected:
  protocol_client& connect() { return connect_by(GetParam()); }
  protocol_client& connect_other() { return connect_by(GetParam() == wire::http ? wire::lines : wire::http); }
  /// Returns the request that waits for the first change.
  request open_watch(protocol_client& client) {
    client.send("watch", "hold");
    answer(asked(), quiet(10));
    EXPECT_EQ(client.receive().outcome, "done");
    EXPECT_EQ(client.receive_update(), "10");
    return asked();
  }
  static access_listing user_with(std::string_view password) {
    access_listing listing;
    listing.users.push_back({"hold", {}, true, hash_password(password).value()});
    return listing;
  }
};

TEST_P(frontend_test, serves_many_clients_at_once_each_in_its_order) {
  start_both();
  const auto key = [](std::size_t i, int k) { return "k" + std::to_string(i) + "-" + std::to_string(k); };
  for (std::size_t i = 0; i < 50; ++i) {
    auto& client = connect();
    for (int k = 0; k < 20; ++k) {
      client.send("put", key(i, k), key(i, k));
      client.send("get", key(i, k));
    }
  }
  for (std::size_t i = 0; i < 50; ++i)
    for (int k = 0; k < 20; ++k) {
      EXPECT_EQ(clients[i].receive().outcome, "done");
      EXPECT_EQ(clients[i].receive().text, key(i, k));
    }
}

TEST_P(frontend_test, oversized_and_non_utf8_values_are_refused_without_asking_the_node) {
  settings.value_bytes = 10;
  start_both();
  auto& client = connect();
  client.send("put", "a", "01234567890");
  client.send("put", "a", "\xff");
  EXPECT_EQ(client.receive().outcome, "too-large");
  EXPECT_EQ(client.receive().outcome, "not-utf8");
  const std::lock_guard lock{log->mutex};
  EXPECT_TRUE(log->batches.empty());
}

TEST_P(frontend_test, all_protocols_share_the_limit_of_open_requests) {
  settings.requests_in_flight = 2;
  start_both();
  auto& client = connect();
  client.send("get", "hold");
  const auto first = asked();
  connect_other().send("get", "hold");
  asked();
  auto& refused = connect();
  refused.send("put", "a", "x");
  EXPECT_EQ(refused.receive().outcome, "overloaded");
  answer(first, query_result{});
  EXPECT_EQ(client.receive().outcome, "key-not-found");
  refused.send("get", "a");
  EXPECT_EQ(refused.receive().outcome, "key-not-found") << "there is room, and nothing was applied";
}

TEST_P(frontend_test, all_protocols_share_the_limit_of_connections) {
  settings.connections = 1;
  start_both();
  connect_other().send("get", "hold");
  asked();
  auto& surplus = connect();
  surplus.send("get", "a");
  EXPECT_THAT(surplus.receive().text, HasSubstr("too many connections"));
}

TEST_P(frontend_test, unsent_answers_of_one_protocol_use_up_the_memory_budget_of_all) {
  settings.requests_in_flight_bytes = 17u << 20;
  start_both();
  const auto read_of = [](std::size_t bytes) {
    query_result read;
    read.items.emplace_back().value = blob{std::string(bytes, 'v')};
    return read;
  };
  connect_other().send("get", "hold");
  answer(asked(), read_of(16u << 20)); // far more than the buffers of the system can hold
  auto& client = connect();
  client.send("get", "hold");
  answer(asked(), read_of(2u << 20));
  EXPECT_EQ(client.receive().outcome, "overloaded");
  client.send("get", "hold");
  answer(asked(), read_of(100));
  EXPECT_EQ(client.receive().outcome, "done") << "small answers are always possible";
}

TEST_P(frontend_test, a_request_without_an_answer_times_out_and_late_answers_are_ignored) {
  settings.request_timeout = 100ms;
  start_both();
  auto& writer = connect();
  auto& client = connect();
  writer.send("put", "hold", "x");
  client.send("get", "hold");
  client.send("get", "other");
  EXPECT_EQ(writer.receive().outcome, "outcome-unknown");
  EXPECT_EQ(client.receive().outcome, "timed-out");
  EXPECT_EQ(client.receive().outcome, "key-not-found");
  // Late answers, repeated answers and answers with unknown ids are ignored.
  const auto held = log->take(2);
  EXPECT_EQ(held.at(0).timeout_ms, 100u);
  answer_batch late;
  for (const auto& one : held)
    for (int i = 0; i < 2; ++i)
      late.answers.push_back({one.id, refusal{}});
  late.answers.push_back({UINT64_MAX, refusal{}});
  late.answers.push_back({0, refusal{}});
  caf::anon_send(log->sink, std::move(late));
  client.send("get", "other");
  EXPECT_EQ(client.receive().outcome, "key-not-found");
}

TEST_P(frontend_test, the_node_gets_the_hash_of_a_token_and_decides) {
  start_both();
  auto& client = connect();
  client.send("get", "hold");
  const auto anonymous = asked();
  EXPECT_EQ(anonymous.from, credentials{});
  answer(anonymous, refusal{refusal_kind::unauthenticated, 0, "no token"});
  EXPECT_EQ(client.receive().outcome, "unauthenticated");
  client.token = "troupe_secret";
  client.send("put", "hold", "x");
  const auto with_token = asked();
  EXPECT_EQ(with_token.from.token, hash_of_token("troupe_secret"));
  answer(with_token, refusal{refusal_kind::forbidden, 0, "no"});
  EXPECT_EQ(client.receive().outcome, "forbidden");
}

TEST_P(frontend_test, a_watch_sends_its_token_with_each_poll_and_ends_when_it_is_refused) {
  start_both();
  auto& client = connect();
  client.token = "troupe_secret";
  const auto waiting = open_watch(client);
  EXPECT_EQ(waiting.from.token, hash_of_token("troupe_secret"));
  answer(waiting, refusal{refusal_kind::forbidden, 0, "no longer"});
  EXPECT_EQ(client.receive_update(), "denied");
}

TEST_P(frontend_test, a_login_adds_a_token_for_the_right_password_only) {
  start_both();
  const auto listing = user_with("the-password");
  auto& client = connect();
  client.send("login", "hold", "another-password");
  answer(asked(), listing);
  EXPECT_EQ(client.receive().outcome, "unauthenticated");
  for (const auto code : {outcome::applied, outcome::user_unknown}) {
    client.send("login", "hold", "the-password");
    answer(asked(), listing);
    const auto write = asked();
    EXPECT_EQ(write.from.caller, member_caller);
    const auto proposed = decode_command(std::get<write_request>(write.body).command.view()).value();
    EXPECT_EQ(std::get<add_token>(std::get<access_change>(proposed.body).what).password,
              listing.users.front().password);
    command_result result;
    result.code = code;
    answer(write, result);
    EXPECT_EQ(client.receive().outcome, code == outcome::applied ? "done" : "unauthenticated");
  }
}

TEST_P(frontend_test, all_protocols_share_the_limit_of_failed_logins) {
  settings.request_timeout = 60s;
  start_both();
  auto& guesser = connect_other();
  guesser.send("login", "hold", "a-guess");
  answer(asked(), access_listing{});
  EXPECT_EQ(guesser.receive().outcome, "unauthenticated");
  for (int i = 0; i < 9; ++i)
    connect_other().send("login", "hold", "a-guess");
  log->take(9);
  auto& client = connect();
  client.send("login", "hold", "a-guess");
  EXPECT_EQ(client.receive().outcome, "too-many-guesses");
  client.send("login", "ada", "a-guess");
  EXPECT_EQ(client.receive().outcome, "no-leader") << "the limit is that of one user";
}

TEST_P(frontend_test, a_password_change_takes_a_hashing_slot_only_after_its_token_is_accepted) {
  settings.request_timeout = 60s;
  start_both();
  constexpr auto count = authenticator::open_max + 1;
  while (clients.size() < count)
    connect().send("password", "hold", "a-long-password");
  const auto held = log->take(count);
  ASSERT_EQ(held.size(), count);
  answer_batch accepted;
  for (const auto& one : held)
    accepted.answers.push_back({one.id, access_listing{}});
  caf::anon_send(log->sink, std::move(accepted));
  // The others are hashed, and then refused by the fake node.
  const auto finds_no_slot = [](protocol_client& client) {
    return client.receive().text.find("too many passwords") != std::string::npos;
  };
  EXPECT_EQ(std::ranges::count_if(clients, finds_no_slot), 1);
}

TEST_P(frontend_test, answers_open_requests_and_ends_watches_when_it_stops) {
  start_both();
  auto& idle = connect();
  auto& writer = connect();
  auto& reader = connect();
  auto& watcher = connect();
  writer.send("put", "hold", "x");
  asked();
  reader.send("get", "hold");
  asked();
  open_watch(watcher);
  EXPECT_LT(stop(), 2s); // it needs half a second, and more on a busy machine
  EXPECT_EQ(writer.receive().outcome, "outcome-unknown");
  EXPECT_EQ(reader.receive().outcome, "stopping");
  EXPECT_EQ(watcher.receive_update(), "end");
  EXPECT_TRUE(idle.ended());
  EXPECT_TRUE(writer.ended());
  EXPECT_TRUE(watcher.ended());
}

TEST_P(frontend_test, delivers_answers_while_it_stops) {
  start_both();
  auto& client = connect();
  client.send("get", "hold");
  const auto held = asked();
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  answer(held, query_result{});
  EXPECT_EQ(client.receive().outcome, "key-not-found");
}

TEST_P(frontend_test, can_be_destroyed_before_it_starts_and_while_it_runs) {
  serve_both();
  loop.reset();
  start_both();
  auto& client = connect();
  client.send("get", "hold");
  asked();
  loop.reset();
  EXPECT_TRUE(client.ended());
  actor = nullptr;
}

TEST_P(frontend_test, restarts_on_the_same_port_with_all_of_its_budget) {
  settings.requests_in_flight = settings.connections = 1;
  settings.requests_in_flight_bytes = 1'000;
  start_both();
  const auto port = port_of(GetParam());
  const std::string value(600, 'v');
  auto& before = connect();
  before.send("put", "hold", value);
  asked();
  {
    caf::scoped_actor self{system};
    self->monitor(actor);
    self->send_exit(actor, caf::exit_reason::kill); // ends the actor without its exit handler
    self->receive([](const caf::down_msg&) {});
  }
  EXPECT_TRUE(before.ended());
  actor = loop->start(system, node);
  EXPECT_EQ(port_of(GetParam()), port);
  auto& client = connect();
  client.send("put", "a", value);
  client.send("get", "a");
  EXPECT_EQ(client.receive().outcome, "done");
  EXPECT_EQ(client.receive().text, value);
}

TEST_P(frontend_test, reports_a_port_in_use) {
  start_both();
  http_gateway_options options;
  options.port = port_of(GetParam());
  event_loop second{{}, std::make_shared<prometheus::Registry>()};
  const auto detail = [](const auto& served) { return served ? std::string{} : served.error().detail; };
  const auto rest = " address 127.0.0.1:" + std::to_string(options.port) + " is in use by another process";
  if (GetParam() == wire::http)
    EXPECT_EQ(detail(second.serve<http_gateway>(options)), "the HTTP" + rest);
  else
    EXPECT_EQ(detail(second.serve<line_protocol>(options.port, true)), "the line" + rest);
}

INSTANTIATE_TEST_SUITE_P(, frontend_test, ::testing::Values(wire::http, wire::lines),
                         [](const auto& run) { return run.param == wire::http ? "http" : "lines"; });

// The following tests cover features of the front end that HTTP does not use.

TEST_F(two_protocols, without_order_no_request_waits_for_another) {
  start_both(false);
  auto& client = connect_by(wire::lines);
  client.send("put", "hold", "x");
  client.send("get", "a");
  EXPECT_EQ(client.receive_line("2").outcome, "key-not-found");
}

TEST_F(two_protocols, a_reply_handler_submits_a_further_request) {
  settings.requests_in_flight = 1;
  start_both();
  auto& client = connect_by(wire::lines);
  client.send("put", "a", "x");
  client.send("copy", "a", "b");
  client.send("get", "b");
  EXPECT_EQ(client.receive().outcome, "done");
  EXPECT_EQ(client.receive().outcome, "done");
  EXPECT_EQ(client.receive().text, "x");
}

TEST_F(two_protocols, one_connection_has_many_watches) {
  start_both(false);
  auto& client = connect_by(wire::lines);
  constexpr std::size_t count = 100;
  for (std::size_t i = 1; i <= count; ++i)
    client.send("watch", "hold" + std::to_string(i));
  for (const auto& first : log->take(count))
    answer(first, quiet(10));
  for (const auto& next : log->take(count))
    answer(next, quiet(1'000 + std::stoul(key_of(next).substr(4))));
  for (std::size_t i = 1; i <= count; ++i) {
    EXPECT_EQ(client.receive().outcome, "done");
    EXPECT_EQ(client.receive_line(std::to_string(i)).text, "10");
    EXPECT_EQ(client.receive_line(std::to_string(i)).text, std::to_string(1'000 + i));
  }
}

TEST_F(two_protocols, a_timer_runs_unless_it_is_dropped) {
  start_both();
  auto& front = loop->front();
  std::promise<std::string> done;
  std::string ran;
  timer first;
  timer dropped;
  timer last;
  front.post([&] {
    first = front.after(0ms, [&] {
      ran += "first";
      dropped.reset(); // its time is over too
    });
    dropped = front.after(1ns, [&] { ran += " dropped"; });
    last = front.after(5ms, [&] {
      first.reset();
      last.reset();
      done.set_value(ran + " last");
    });
  });
  EXPECT_EQ(done.get_future().get(), "first last");
  stop();
}

} // namespace
} // namespace troupe::net::frontend_tests
