#pragma once

// One client for the requests that HTTP and tests/net/line_protocol.hpp have in common.

#include "tests/net/http_client.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <sstream>

namespace troupe::net::test {

enum class wire : std::uint8_t { http, lines };

struct client_reply {
  std::string outcome; ///< "done", or the name of a problem; empty: the connection has ended
  std::string text;
};

class protocol_client {
public:
  protocol_client(wire spoken, std::uint16_t port) : wire_(spoken), socket_(port) {}

  /// The verbs are those of the line protocol.
  void send(const std::string& verb, const std::string& key, const std::string& value = "-") {
    if (wire_ == wire::lines) {
      awaited_.push_back(std::to_string(++last_tag_));
      socket_.send(awaited_.back() + " " + verb + " " + key + " " + value + " " + token + "\n");
    } else if (verb == "get") {
      send_http("GET /v1/kv/" + key, 200);
    } else if (verb == "put") {
      send_http("PUT /v1/kv/" + key, 201, "text/plain", value);
    } else if (verb == "watch") {
      send_http("GET /v1/watch?prefix=" + key, 200);
    } else if (verb == "login") {
      send_http("POST /v1/login", 201, json, R"({"user":")" + key + R"(","password":")" + value + "\"}");
    } else {
      send_http("PUT /v1/users/" + key, 200, json, R"({"password":")" + value + "\"}");
    }
  }

  /// The reply to the oldest request.
  client_reply receive() {
    if (wire_ == wire::http) return receive_http();
    auto reply = receive_line(awaited_.at(0));
    awaited_.pop_front();
    return reply;
  }
  /// Of the newest request, a watch: the revision that its next update reaches, "denied" or "end".
  std::string receive_update() {
    if (wire_ == wire::lines) {
      const auto reply = receive_line(std::to_string(last_tag_));
      return reply.outcome == "update" ? reply.text : reply.outcome == "forbidden" ? "denied" : "end";
    }
    const auto part = socket_.receive_chunk().value();
    if (part.starts_with("id: ")) return part.substr(4, part.find('\n') - 4);
    return part.empty() ? "end" : part.starts_with("event: denied") ? "denied" : part;
  }
  /// For the line protocol, whose replies may come in any order.
  client_reply receive_line(const std::string& tag) {
    while (arrived_[tag].empty()) {
      const auto line = socket_.receive_line();
      if (!line) return {};
      std::istringstream words{*line};
      std::string of;
      client_reply reply;
      std::getline(words >> of >> reply.outcome >> std::ws, reply.text);
      arrived_[of == "0" ? tag : of].push_back(std::move(reply));
    }
    auto reply = std::move(arrived_[tag].front());
    arrived_[tag].pop_front();
    return reply;
  }
  bool ended() { return socket_.ended(); }

  std::string token = "-";

private:
  static constexpr const char* json = "application/json";

  void send_http(std::string head, unsigned success, const std::string& type = {},
                 const std::string& body = {}) {
    successes_.push_back(success);
    head += " HTTP/1.1\r\nHost: t\r\n";
    if (token != "-") head += "Authorization: Bearer " + token + "\r\n";
    if (!type.empty())
      head += "Content-Type: " + type + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n";
    socket_.send(head + "\r\n" + body);
  }

  client_reply receive_http() {
    static const std::map<std::string, unsigned> statuses{
        {"not-utf8", 400},         {"unauthenticated", 401}, {"forbidden", 403},  {"key-not-found", 404},
        {"too-large", 413},        {"no-leader", 503},       {"overloaded", 503}, {"stopping", 503},
        {"too-many-guesses", 429}, {"outcome-unknown", 504}, {"timed-out", 504}};
    const auto response = socket_.receive();
    if (!response) return {};
    const auto success = successes_.at(0);
    successes_.pop_front();
    if (response->status == success) return {"done", response->body};
    const std::string before = R"({"type":"urn:troupe:problem:)";
    EXPECT_TRUE(response->body.starts_with(before)) << response->head;
    const auto name =
        response->body.substr(before.size(), response->body.find('"', before.size()) - before.size());
    EXPECT_EQ(response->status, statuses.at(name)) << name;
    return {name, response->body};
  }

  wire wire_;
  http_client socket_;
  std::deque<unsigned> successes_; ///< the status that each open request has if it succeeds
  int last_tag_ = 0;
  std::deque<std::string> awaited_;
  std::map<std::string, std::deque<client_reply>> arrived_;
};

} // namespace troupe::net::test
