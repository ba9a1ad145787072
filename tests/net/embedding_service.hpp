#pragma once

// An embedding service for tests, whose answers come from scripts.

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/json.hpp>

#include <atomic>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace troupe::net::http_embedder_tests {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
namespace json = boost::json;

using request = http::request<http::string_body>;
using response = http::response<http::string_body>;

inline response answer(unsigned status, std::string body) {
  response r;
  r.version(11);
  r.result(status);
  r.body() = std::move(body);
  return r;
}

/// A response with a vector for each input, in reverse order. Its first number is the length of the input.
inline response vectors_for(const request& asked, std::size_t dimension) {
  json::array data;
  const auto body = json::parse(asked.body());
  const auto& inputs = body.at("input").as_array();
  for (std::size_t i = inputs.size(); i-- > 0;) {
    json::array vector;
    for (std::size_t d = 0; d < dimension; ++d)
      vector.emplace_back(static_cast<double>(inputs[i].as_string().size()) + static_cast<double>(d) / 4);
    data.push_back({{"object", "embedding"}, {"index", i}, {"embedding", std::move(vector)}});
  }
  return answer(200, json::serialize(json::object{{"object", "list"}, {"data", std::move(data)}}));
}

/// An embedding service on a local port. Each script answers one request, and the last script all further
/// ones. Each connection serves one request.
class service {
public:
  /// Returns the response. None: the client gets no response until it gives up.
  using script = std::function<std::optional<response>(const request&)>;

  explicit service(std::deque<script> scripts)
      : scripts_(std::move(scripts)), acceptor_(context_, {asio::ip::make_address("127.0.0.1"), 0}),
        port_(acceptor_.local_endpoint().port()), thread_([this] { serve(); }) {}

  ~service() {
    stopping_ = true;
    // This connection ends the accept() of the thread.
    asio::ip::tcp::socket last{context_};
    boost::system::error_code ignored;
    last.connect({asio::ip::make_address("127.0.0.1"), port_}, ignored);
    thread_.join();
  }

  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

  std::vector<request> requests() const {
    std::lock_guard lock{mutex_};
    return requests_;
  }

private:
  void serve() {
    for (;;) {
      boost::system::error_code failed;
      auto socket = acceptor_.accept(failed);
      if (failed || stopping_) return;
      beast::flat_buffer buffer;
      request asked;
      http::read(socket, buffer, asked, failed);
      if (failed) continue;
      {
        std::lock_guard lock{mutex_};
        requests_.push_back(asked);
      }
      const auto now = scripts_.front();
      if (scripts_.size() > 1) scripts_.pop_front();
      auto says = now(asked);
      if (!says) {
        request none;
        http::read(socket, buffer, none, failed); // until the client closes the connection
        continue;
      }
      says->keep_alive(false);
      says->prepare_payload();
      http::write(socket, *says, failed);
    }
  }

  std::deque<script> scripts_;
  asio::io_context context_;
  asio::ip::tcp::acceptor acceptor_;
  unsigned short port_;
  std::atomic<bool> stopping_ = false;
  mutable std::mutex mutex_;
  std::vector<request> requests_;
  std::thread thread_;
};

inline service::script says(unsigned status, const std::string& body) {
  return [=](const request&) { return answer(status, body); };
}

inline service::script gives_vectors(std::size_t dimension) {
  return [=](const request& asked) { return vectors_for(asked, dimension); };
}

inline service::script hangs() {
  return [](const request&) { return std::optional<response>{}; };
}

} // namespace troupe::net::http_embedder_tests
