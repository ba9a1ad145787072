#pragma once

// A server on a free port with a handler that the test controls.

#include "net/http/server.hpp"

#include "tests/net/http_client.hpp"
#include "tests/net/test_certificates.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>

namespace troupe::net::test {

using namespace std::chrono_literals;

/// Answers "/hold..." when the test calls answer(), "/large" with a large shared value, and other requests at
/// once with their target and body.
class fake_handler : public http_handler {
public:
  void on_request(http_request&& request, request_token token) override {
    if (request.target.starts_with("/hold")) {
      std::lock_guard lock{mutex};
      held.emplace_back(request.target, token);
      changed.notify_all();
      return;
    }
    http_response response;
    response.content_type = "text/plain";
    if (request.target == "/large")
      response.body = large;
    else
      response.body = request.target + " " + request.body;
    server->complete(token, std::move(response));
  }

  void on_stream_taken(std::uint64_t id) override { note(taken, id); }
  void on_stream_ended(std::uint64_t id) override { note(ended, id); }

  /// Waits until the list has an element, removes and returns the first one.
  std::uint64_t next(std::vector<std::uint64_t>& ids) {
    std::unique_lock lock{mutex};
    if (!changed.wait_for(lock, 10s, [&] { return !ids.empty(); })) {
      ADD_FAILURE() << "no stream was taken, or ended";
      return 0;
    }
    const auto id = ids.front();
    ids.erase(ids.begin());
    return id;
  }

  /// Waits for `count` requests to "/hold...", removes and returns them.
  std::vector<std::pair<std::string, request_token>> take(std::size_t count) {
    std::unique_lock lock{mutex};
    EXPECT_TRUE(changed.wait_for(lock, 10s, [&] { return held.size() >= count; })) << held.size();
    return std::exchange(held, {});
  }

  http_server* server = nullptr;
  blob large{std::string(8 * 1024 * 1024, 'L')};
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<std::pair<std::string, request_token>> held;
  std::vector<std::uint64_t> taken; ///< streams, for each call of on_stream_taken()
  std::vector<std::uint64_t> ended; ///< likewise

private:
  void note(std::vector<std::uint64_t>& ids, std::uint64_t id) {
    std::lock_guard lock{mutex};
    ids.push_back(id);
    changed.notify_all();
  }
};

enum class scheme { http, https };
inline std::string scheme_name(const ::testing::TestParamInfo<scheme>& test) {
  return test.param == scheme::http ? "http" : "https";
}

class http_server_test : public ::testing::TestWithParam<scheme> {
protected:
  http_server_test() {
    files.authority.clear();
    files.port = tls_port::http;
  }
  server_address address() const {
    if (!credentials) return {server->port(), std::nullopt};
    return {server->port(), tls_files{{}, {}, of_server.files().authority}};
  }
  void start(server_limits limits = {}) {
    if (GetParam() == scheme::https) credentials = tls_credentials::read(files).value();
    auto listening = http_server::listen(context, handler, "127.0.0.1", 0, limits, budget, credentials);
    ASSERT_TRUE(listening) << listening.error().detail;
    server = std::move(*listening);
    handler.server = server.get();
    boost::asio::post(context, [this] { server->start(); });
    thread = std::thread{[this] { context.run(); }};
  }
  void TearDown() override {
    if (!thread.joinable()) return;
    on_server([this] { server->close(); });
    work.reset();
    context.stop();
    thread.join();
    server.reset();
  }
  template <class Action>
  void on_server(Action action) {
    std::promise<void> done;
    boost::asio::post(context, [&] {
      action();
      done.set_value();
    });
    done.get_future().wait();
  }
  server_counters counters() {
    server_counters copy;
    on_server([&] { copy = server->counters(); });
    return copy;
  }
  void answer(const std::pair<std::string, request_token>& held) {
    on_server([&] { server->complete(held.second, {200, "text/plain", {}, held.first}); });
  }
  /// Waits until the condition is true for the counters of the server. False after ten seconds.
  template <class Condition>
  bool eventually(Condition condition) {
    const auto deadline = std::chrono::steady_clock::now() + 10s;
    while (std::chrono::steady_clock::now() < deadline) {
      if (condition(counters())) return true;
      std::this_thread::sleep_for(1ms);
    }
    return false;
  }

  static std::string get(std::string_view target) {
    return "GET " + std::string{target} + " HTTP/1.1\r\nHost: test\r\n\r\n";
  }
  static std::string put(std::string_view target, std::string_view body) {
    return "PUT " + std::string{target} +
           " HTTP/1.1\r\nHost: test\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
           std::string{body};
  }
  /// Sends bytes on a new connection and returns the status of the response, or 0 without one. The server
  /// must close the connection afterwards.
  unsigned refusal_of(std::string_view bytes) {
    http_client client{address()};
    client.send(bytes);
    const auto response = client.receive();
    EXPECT_TRUE(client.ended());
    if (response) {
      EXPECT_THAT(response->head, ::testing::HasSubstr("Connection: close\r\n"));
    }
    return response ? response->status : 0;
  }

  certificate authority{"authority"};
  certificate_folder of_server;
  tls_files files = of_server.put(certificate{"n1", &authority}, authority);
  std::shared_ptr<tls_credentials> credentials;
  boost::asio::io_context context{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{context.get_executor()};
  std::shared_ptr<node_budget> budget = std::make_shared<node_budget>();
  fake_handler handler;
  std::unique_ptr<http_server> server;
  std::thread thread;
};

} // namespace troupe::net::test
