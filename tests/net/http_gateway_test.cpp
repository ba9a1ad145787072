// What only HTTP has. frontend_test.cpp has the rest, for every protocol.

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

TEST_F(http_gateway_test, an_import_that_is_permitted_while_the_node_stops_writes_nothing) {
  log->holds_all = true;
  start();
  http_client idle{gateway->port()};
  idle.send(get("/nothing"));
  EXPECT_EQ(idle.receive()->status, 404u);
  http_client client{gateway->port()};
  client.send(
      "POST /v1/import?prefix=a/&format=csv HTTP/1.1\r\nHost: t\r\nContent-Length: 9\r\n\r\nid,v\n1,a\n");
  answer(asked(), access_listing{});
  const auto after_upload = asked();
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  EXPECT_FALSE(idle.receive()) << "the stop closes idle connections";
  answer(after_upload, access_listing{});
  EXPECT_THAT(client.receive().value().body, HasSubstr("problem:stopping"));
  const std::lock_guard lock{log->mutex};
  EXPECT_TRUE(log->held.empty());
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

/// Answers /mounted/once with one response, and other paths below /mounted/ with a stream of three parts.
class counting_mount final : public http_mount, private http_stream_handler {
public:
  explicit counting_mount(http_gateway& gateway) : gateway_(gateway) {}

  std::optional<route_family> serves(const http_request& request) const override {
    return request.target.starts_with("/mounted/") ? std::optional{route_family::bulk} : std::nullopt;
  }
  void on_request(http_request&& request, const http_exchange& exchange) override {
    if (request.target == "/mounted/once") return gateway_.respond(exchange, {200, {}, {}, request.body});
    token_ = exchange.token;
    EXPECT_TRUE(gateway_.begin_stream(exchange, {200, {}, {}, std::string{"1"}}, *this, UINT64_MAX));
  }

private:
  void on_stream_taken(std::uint64_t id) override {
    EXPECT_EQ(id, UINT64_MAX);
    if (++parts_ == 3) return gateway_.server().end_stream(token_, std::to_string(parts_));
    gateway_.server().stream(token_, std::to_string(parts_));
  }

  http_gateway& gateway_;
  request_token token_;
  int parts_ = 1;
};

TEST_F(http_gateway_test, serves_mounted_routes_behind_the_same_checks) {
  http_hosts hosts;
  hosts.add("t");
  serve_http({}, hosts);
  gateway->mount(std::make_shared<counting_mount>(*gateway));
  run();
  http_client client{gateway->port()};
  client.send(put("/mounted/once", "hello") + put("/mounted/stream", ""));
  EXPECT_EQ(client.receive()->body, "hello");
  EXPECT_EQ(client.receive()->status, 200u);
  for (const auto* part : {"1", "2", "3", ""})
    EXPECT_EQ(client.receive_chunk(), part);
  client.send("POST /mounted/once HTTP/1.1\r\nHost: t\r\nOrigin: http://other.example\r\n\r\n"
              "GET /mounted/once HTTP/1.1\r\nHost: other.example\r\n\r\n" +
              get("/v1/kv/absent") + get("/metrics"));
  EXPECT_EQ(client.receive()->status, 403u);
  EXPECT_EQ(client.receive()->status, 421u);
  EXPECT_EQ(client.receive()->status, 404u);
  EXPECT_THAT(client.receive()->body, HasSubstr("troupe_http_requests_total{code=\"2xx\",route=\"bulk\"} 2"));
}

} // namespace
} // namespace troupe::net::http_gateway_tests
