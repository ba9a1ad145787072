// The gateway as an actor: batches of requests and answers, lost answers, stop and restart.

#include "net/gateway/password_checks.hpp"
#include "tests/net/http_gateway_fixture.hpp"

namespace troupe::net::http_gateway_tests {
namespace {

using ::testing::HasSubstr;
using namespace test;

TEST_F(http_gateway_test, sends_requests_to_the_node_and_returns_its_answers) {
  start();
  http_client client{gateway->port()};
  client.send(put("/v1/kv/greeting", "hello") + get("/v1/kv/greeting") + get("/v1/kv/absent") +
              get("/healthz") + get("/v1/cluster") + get("/nothing"));
  EXPECT_EQ(client.receive()->body, "{\"key\":\"greeting\",\"revision\":1,\"created\":true}\n");
  EXPECT_EQ(client.receive()->body, "hello");
  EXPECT_EQ(client.receive()->status, 404u);
  EXPECT_EQ(client.receive()->status, 200u);
  EXPECT_EQ(client.receive()->status, 200u);
  EXPECT_EQ(client.receive()->status, 404u);
  std::lock_guard lock{log->mutex};
  EXPECT_EQ(log->batches, (std::vector<std::size_t>{1, 3}))
      << "reads that are parsed in one turn leave in one message, after the write before them";
}

TEST_F(http_gateway_test, serves_many_clients_at_once) {
  start();
  std::vector<std::unique_ptr<http_client>> clients;
  for (int i = 0; i < 50; ++i) {
    clients.push_back(std::make_unique<http_client>(gateway->port()));
    for (int k = 0; k < 20; ++k) {
      const auto key = "/v1/kv/k" + std::to_string(i) + "-" + std::to_string(k);
      clients.back()->send(put(key, key) + get(key));
    }
  }
  for (int i = 0; i < 50; ++i)
    for (int k = 0; k < 20; ++k) {
      EXPECT_EQ(clients[i]->receive()->status, 201u);
      EXPECT_EQ(clients[i]->receive()->body, "/v1/kv/k" + std::to_string(i) + "-" + std::to_string(k));
    }
}

TEST_F(http_gateway_test, gives_up_on_lost_answers) {
  api_options api;
  api.timeout_ms = 100;
  start(api);
  http_client client{gateway->port()};
  client.send(put("/v1/kv/hold", "x") + get("/v1/kv/hold") + get("/v1/kv/other"));
  const auto write = client.receive();
  EXPECT_EQ(write->status, 504u);
  EXPECT_THAT(write->body, HasSubstr("urn:troupe:problem:outcome-unknown"));
  const auto read = client.receive();
  EXPECT_EQ(read->status, 504u);
  EXPECT_THAT(read->body, HasSubstr("urn:troupe:problem:timed-out"));
  EXPECT_EQ(client.receive()->status, 404u);
  // Late answers, repeated answers and answers with unknown ids are ignored.
  auto held = log->take(2);
  EXPECT_EQ(held[0].timeout_ms, 100u);
  answer_batch late;
  for (auto& one : held)
    for (int i = 0; i < 2; ++i)
      late.answers.push_back({one.id, refusal{}});
  late.answers.push_back({UINT64_MAX, refusal{}});
  late.answers.push_back({0, refusal{}});
  caf::anon_send(log->sink, std::move(late));
  client.send(get("/v1/kv/other"));
  EXPECT_EQ(client.receive()->status, 404u);
}

TEST_F(http_gateway_test, new_passwords_take_no_place_before_their_token_is_accepted) {
  start();
  const std::string body = R"({"password":"a long password"})";
  const auto change = "PUT /v1/users/hold HTTP/1.1\r\nHost: t\r\nContent-Type: application/json\r\n"
                      "Content-Length: " +
                      std::to_string(body.size()) + "\r\n\r\n" + body;
  constexpr auto count = password_checks::open_max + 1;
  std::vector<std::unique_ptr<http_client>> clients;
  while (clients.size() < count)
    clients.emplace_back(std::make_unique<http_client>(gateway->port()))->send(change);
  const auto held = log->take(count);
  ASSERT_EQ(held.size(), count);
  answer_batch accepted;
  for (auto& one : held)
    accepted.answers.push_back({one.id, access_listing{}});
  caf::anon_send(log->sink, std::move(accepted));
  // The others are hashed, and then refused by the fake node.
  const auto finds_no_place = [](auto& client) {
    return client->receive()->body.find("too many passwords") != std::string::npos;
  };
  EXPECT_EQ(std::ranges::count_if(clients, finds_no_place), 1);
}

TEST_F(http_gateway_test, names_its_cluster_and_refuses_requests_for_another) {
  start();
  http_client client{gateway->port()};
  const auto put_for = [&](const std::string& id) {
    client.send("PUT /v1/kv/a HTTP/1.1\r\nHost: t\r\nTroupe-Cluster-Id: " + id +
                "\r\nContent-Length: 0\r\n\r\n");
    return client.receive().value();
  };
  const cluster_id own{1, 2};
  const auto forming = put_for(own.to_string());
  EXPECT_EQ(forming.status, 503u);
  EXPECT_THAT(forming.head, ::testing::Not(HasSubstr("Troupe-Cluster-Id")));
  cluster->set(own);
  const auto other = put_for(cluster_id{1, 3}.to_string());
  EXPECT_EQ(other.status, 409u);
  EXPECT_THAT(other.body, HasSubstr("urn:troupe:problem:other-cluster"));
  EXPECT_EQ(put_for("").status, 400u);
  EXPECT_EQ(put_for(own.to_string() + "0").status, 400u);
  {
    std::lock_guard lock{log->mutex};
    EXPECT_TRUE(log->batches.empty());
  }
  const auto done = put_for(own.to_string());
  EXPECT_EQ(done.status, 201u);
  client.send("rubbish\r\n\r\n");
  for (const auto& response : {other, done, client.receive().value()})
    EXPECT_THAT(response.head, HasSubstr("\r\nTroupe-Cluster-Id: " + own.to_string() + "\r\n"));
}

TEST_F(http_gateway_test, counts_requests) {
  start();
  http_client client{gateway->port()};
  client.send(put("/v1/kv/a", "x") + get("/v1/kv/a") + get("/v1/kv/b"));
  for (int i = 0; i < 3; ++i)
    client.receive();
  client.send(get("/metrics"));
  const auto metrics = client.receive();
  EXPECT_EQ(metrics->status, 200u);
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_requests_total{code=\"2xx\",route=\"kv\"} 2"));
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_requests_total{code=\"4xx\",route=\"kv\"} 1"));
  constexpr auto seconds = "troupe_http_request_duration_seconds_count{method=";
  EXPECT_THAT(metrics->body, HasSubstr(std::string(seconds) + "\"PUT\",route=\"kv\"} 1"));
  EXPECT_THAT(metrics->body, HasSubstr(std::string(seconds) + "\"GET\",route=\"kv\"} 2"));
  EXPECT_THAT(metrics->body, HasSubstr(std::string(seconds) + "\"DELETE\",route=\"kv\"} 0"));
  EXPECT_THAT(metrics->body, HasSubstr("troupe_http_connections 1"));
}

TEST_F(http_gateway_test, answers_open_requests_when_it_stops) {
  start();
  http_client writer{gateway->port()};
  http_client reader{gateway->port()};
  http_client idle{gateway->port()};
  writer.send(put("/v1/kv/hold", "x"));
  log->take(1);
  reader.send(get("/v1/kv/hold"));
  log->take(1);
  EXPECT_LT(stop(), 2s); // it needs half a second, and more on a busy machine
  const auto write = writer.receive();
  EXPECT_EQ(write->status, 504u);
  EXPECT_THAT(write->body, HasSubstr("outcome-unknown"));
  EXPECT_EQ(reader.receive()->status, 503u);
  EXPECT_TRUE(idle.ended());
  EXPECT_TRUE(writer.ended());
}

TEST_F(http_gateway_test, delivers_answers_while_it_stops) {
  start();
  http_client client{gateway->port()};
  client.send(get("/v1/kv/hold"));
  const auto held = log->take(1);
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  answer_batch answers;
  answers.answers.push_back({held[0].id, query_result{}});
  caf::anon_send(log->sink, std::move(answers));
  EXPECT_EQ(client.receive()->status, 404u);
}

TEST_F(http_gateway_test, can_be_destroyed_before_it_starts_and_while_it_runs) {
  {
    http_gateway_options options;
    options.port = 0;
    auto unused = http_gateway::bind(options, std::make_shared<prometheus::Registry>());
    ASSERT_TRUE(unused);
  }
  start();
  http_client client{gateway->port()};
  client.send(get("/v1/kv/hold"));
  log->take(1);
  gateway.reset();
  EXPECT_TRUE(client.ended());
  actor = nullptr;
}

TEST_F(http_gateway_test, restarts_on_the_same_port) {
  start();
  const auto port = gateway->port();
  {
    http_client client{port};
    client.send(get("/v1/kv/hold"));
    log->take(1);
    caf::scoped_actor self{system};
    self->monitor(actor);
    self->send_exit(actor, caf::exit_reason::kill); // ends the actor without its exit handler
    self->receive([](const caf::down_msg&) {});
    EXPECT_TRUE(client.ended());
  }
  actor = gateway->start(system, node);
  EXPECT_EQ(gateway->port(), port);
  http_client client{port};
  client.send(put("/v1/kv/a", "x") + get("/v1/kv/a"));
  EXPECT_EQ(client.receive()->status, 201u);
  EXPECT_EQ(client.receive()->body, "x");
}

TEST_F(http_gateway_test, reports_a_port_in_use) {
  start();
  http_gateway_options options;
  options.port = gateway->port();
  const auto second = http_gateway::bind(options, std::make_shared<prometheus::Registry>());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().detail,
            "the HTTP address 127.0.0.1:" + std::to_string(options.port) + " is in use by another process");
}

} // namespace
} // namespace troupe::net::http_gateway_tests
