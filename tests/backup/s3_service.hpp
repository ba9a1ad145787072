#pragma once

// An HTTP server on 127.0.0.1 whose answers come from scripts, and a store that uses it.

#include "backup/s3/s3_store.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <thread>

namespace troupe::backup::s3_testing {

namespace asio = boost::asio;
namespace http = boost::beast::http;

using request = http::request<http::string_body>;
using variables = std::map<std::string, std::string>;

struct reply {
  std::string bytes; ///< with none, the client waits until it gives up
  bool hangs_up = false;
};
using script = std::function<reply(const request&)>;

inline script sends(const reply& fixed) {
  return [fixed](const request&) { return fixed; };
}

/// Each of the `headers` ends with CRLF.
inline script says(int status, const std::string& body = "", const std::string& headers = "") {
  return sends({"HTTP/1.1 " + std::to_string(status) + " Status\r\nContent-Length: " +
                std::to_string(body.size()) + "\r\n" + headers + "\r\n" + body});
}

inline std::string element(const std::string& name, const std::string& content) {
  return "<" + name + ">" + content + "</" + name + ">";
}

inline script refuses(int status, const std::string& code, const std::string& message = "") {
  return says(status, element("Error", element("Code", code) + element("Message", message)));
}

inline script hangs_up() {
  return sends({"", true});
}

inline script is_silent() {
  return sends({});
}

/// Each script answers one request, and the last one all further requests. One connection at a time, so a
/// store must be destroyed before its service.
class service {
public:
  explicit service(std::deque<script> scripts) : scripts_(std::move(scripts)) {}

  ~service() {
    stopping_ = true;
    // This connection ends the accept() of the thread.
    asio::ip::tcp::socket last{context_};
    boost::system::error_code ignored;
    last.connect(address_, ignored);
    thread_.join();
  }

  std::string port() const { return std::to_string(address_.port()); }
  int connections() const { return connections_; }

  std::vector<request> requests() const {
    const std::lock_guard lock{mutex_};
    return requests_;
  }

  /// "METHOD TARGET" of each request.
  std::vector<std::string> lines() const {
    std::vector<std::string> out;
    for (const auto& one : requests())
      out.push_back(std::string{one.method_string()} + " " + std::string{one.target()});
    return out;
  }

private:
  void serve() {
    for (;;) {
      boost::system::error_code failed;
      auto socket = acceptor_.accept(failed);
      if (failed || stopping_) return;
      ++connections_;
      boost::beast::flat_buffer buffer;
      for (request asked; http::read(socket, buffer, asked, failed) > 0 && !failed; asked = {}) {
        const auto answer = next_script(asked)(asked);
        asio::write(socket, asio::buffer(answer.bytes), failed);
        if (answer.hangs_up) break;
      }
    }
  }

  script next_script(const request& asked) {
    const std::lock_guard lock{mutex_};
    requests_.push_back(asked);
    auto now = scripts_.front();
    if (scripts_.size() > 1) scripts_.pop_front();
    return now;
  }

  std::deque<script> scripts_;
  asio::io_context context_;
  asio::ip::tcp::acceptor acceptor_{context_, {asio::ip::make_address("127.0.0.1"), 0}};
  asio::ip::tcp::endpoint address_ = acceptor_.local_endpoint();
  std::atomic<bool> stopping_ = false;
  std::atomic<int> connections_ = 0;
  mutable std::mutex mutex_;
  std::vector<request> requests_;
  std::thread thread_{[this] { serve(); }};
};

inline const variables test_keys{{"AWS_ACCESS_KEY_ID", "KEYID0123456789"},
                                 {"AWS_SECRET_ACCESS_KEY", "very/secret+0123"},
                                 {"AWS_SESSION_TOKEN", "session/token+of=today"}};

inline auto looks_up(const variables& set) {
  return [set](const std::string& name) -> std::optional<std::string> {
    if (!set.contains(name)) return std::nullopt;
    return set.at(name);
  };
}

/// The store is opened at its first use, so a test may change the options before. Parts have 4 bytes, and
/// pauses are only recorded.
struct scripted_bucket {
  explicit scripted_bucket(std::deque<script> scripts) : server(std::move(scripts)) {}

  object_store& store() {
    if (!opened) opened = std::move(open_s3_store(options).value());
    return *opened;
  }

  service server;
  std::vector<std::chrono::milliseconds> pauses;
  s3_options options{.url = "s3://bucket/p",
                     .endpoint = "http://127.0.0.1:" + server.port(),
                     .variable = looks_up(test_keys),
                     .limits = {.part_bytes = 4},
                     .pause = [this](std::chrono::milliseconds pause) { pauses.push_back(pause); }};
  std::unique_ptr<object_store> opened;
};

/// "ok", or the error with its code.
template <class T>
std::string outcome(const result<T>& of) {
  return of ? "ok" : std::string{to_string(of.error().code)} + ": " + of.error().detail;
}

template <class T>
std::optional<errc> code_of(const result<T>& of) {
  return of ? std::nullopt : std::optional{of.error().code};
}

} // namespace troupe::backup::s3_testing
