#pragma once

// A second protocol, as small as one can be. It shows that the front end and the transport need no HTTP.
//
// A request is the line "TAG VERB KEY VALUE TOKEN", in which "-" is empty, and an answer "TAG OUTCOME TEXT".
// The verbs: get, put, copy (the value of KEY to the key VALUE), watch, and with a user and a password login
// and password. The outcomes are named like the problems of HTTP.

#include "net/frontend/frontend.hpp"
#include "net/secrets/secrets.hpp"
#include "net/transport/connection.hpp"

#include "net/frontend/request_order.hpp"

#include <array>
#include <map>
#include <sstream>

namespace troupe::net::test {

inline std::string outcome_line(const answer_body& body) {
  using enum refusal_kind;
  static const std::map<refusal_kind, std::string> names{
      {no_leader, "no-leader"}, {overloaded, "overloaded"}, {outcome_unknown, "outcome-unknown"},
      {timed_out, "timed-out"}, {stopping, "stopping"},     {unauthenticated, "unauthenticated"},
      {forbidden, "forbidden"}};
  if (const auto* refused = std::get_if<refusal>(&body))
    return names.at(refused->kind) + " " + refused->detail;
  const auto* read = std::get_if<query_result>(&body);
  if (!read) return "done";
  return read->items.empty() ? "key-not-found" : "done " + std::string{read->items.front().value.view()};
}

class line_connection final : public connection {
public:
  line_connection(frontend& front, bool ordered, accepted_socket&& accepted)
      : connection(std::move(accepted)), front_(front), ordered_(ordered) {}

  void start() override {
    if (surplus()) send("0", "overloaded too many connections");
    ended_ = surplus();
    proceed();
  }
  void proceed() override {
    while (!ended_ && start_request()) {
    }
    write_output();
    if (ended_ && open_ == 0 && writing_.empty()) return close();
    if (!ended_ && input_.find('\n') == std::string::npos) read_input();
  }
  void check_deadlines(clock::time_point) override {}
  void drain() override {
    ended_ = true;
    proceed_later();
  }
  void close() override {
    if (closed()) return;
    for (const auto id : watches_)
      front_.cancel_watch(id);
    front_.budget()->memory.used -= output_.size() + writing_.size();
    close_socket(!writing_.empty());
  }

private:
  struct line {
    std::string tag, verb, key, value;
    credentials from;
  };

  class sink final : public watch_sink {
  public:
    sink(std::shared_ptr<line_connection> to, std::string tag) : to_(std::move(to)), tag_(std::move(tag)) {}

    std::string render(const std::vector<revision_events>& events) const override {
      return events.back().changes.back().now.key;
    }
    void on_update(watch_id id, watch_update&& update) override {
      to_->send(tag_, "update " + std::to_string(update.until.value));
      to_->unsent_.push_back(id);
    }
    void on_end(watch_id, const answer_body& why) override { to_->send(tag_, outcome_line(why)); }

  private:
    std::shared_ptr<line_connection> to_;
    std::string tag_;
  };

  std::shared_ptr<line_connection> self() {
    return std::static_pointer_cast<line_connection>(shared_from_this());
  }

  void read_input() {
    if (std::exchange(reading_, true)) return;
    read_some(boost::asio::buffer(buffer_), [this, alive = self()](error_code ec, std::size_t bytes) {
      reading_ = false;
      if (ec || closed()) return close();
      input_.append(buffer_.data(), bytes);
      proceed();
    });
  }

  void write_output() {
    if (output_.empty() || !writing_.empty()) return;
    writing_.swap(output_);
    written_ = boost::asio::buffer(writing_);
    write({&written_, 1},
          [this, alive = self(), sent = std::exchange(unsent_, {})](error_code ec, std::size_t) {
            if (ec || closed()) return close();
            front_.budget()->memory.used -= std::exchange(writing_, {}).size();
            for (const auto id : sent)
              front_.resume_watch(id);
            proceed();
          });
  }

  void send(const std::string& tag, const std::string& text) {
    if (closed()) return;
    const auto whole = tag + " " + text + "\r\n";
    output_ += whole;
    front_.budget()->memory.used += whole.size();
    proceed_later();
  }

  void finish(const std::string& tag, const std::string& text) {
    --open_;
    if (ordered_) order_.answered();
    send(tag, text);
  }

  /// False if there is no whole line, or it has to wait.
  bool start_request() {
    const auto end = input_.find('\n');
    if (end == std::string::npos) return false;
    line next;
    std::string token;
    std::istringstream{input_.substr(0, end)} >> next.tag >> next.verb >> next.key >> next.value >> token;
    if (token != "-") next.from = credentials_of(token);
    const bool writes = next.verb != "get" && next.verb != "watch";
    if (ordered_ && !order_.may_start(writes)) return false;
    if (ordered_) order_.started(writes);
    ++open_;
    input_.erase(0, end + 1);
    if (next.verb == "put")
      put(next);
    else if (next.verb == "watch")
      watch(next);
    else if (next.verb == "login" || next.verb == "password")
      use_password(next);
    else
      get(next);
    return true;
  }

  /// Keeps the line where the handler need not hold it.
  template <class Then>
  void submit(const line& asked, decltype(request::body) body, const Then& then) {
    front_.submit({0, front_.timeout_ms(), std::move(body), asked.from}, {},
                  [alive = self(), kept = std::make_unique<line>(asked), then](answer_body& got) {
                    if (!alive->closed()) then(*kept, got);
                  });
  }

  void get(const line& asked) {
    submit(asked, read_request{get_query{asked.key, {}}}, [this](const line& kept, answer_body& got) {
      const auto* read = std::get_if<query_result>(&got);
      if (kept.verb != "copy" || !read || read->items.empty()) return finish(kept.tag, outcome_line(got));
      put({kept.tag, "put", kept.value, std::string{read->items.front().value.view()}, kept.from});
    });
  }

  void put(const line& asked) {
    if (!frontend::check_value(media_type::text, asked.value)) return finish(asked.tag, "not-utf8");
    put_operation operation;
    operation.key = asked.key;
    operation.value = blob{asked.value};
    transaction single;
    single.success.emplace_back(std::move(operation));
    auto encoded = front_.encode({{}, {}, std::move(single)});
    if (!encoded) return finish(asked.tag, "too-large " + encoded.error().detail);
    submit(asked, write_request{std::move(*encoded)},
           [this](const line& kept, answer_body& got) { finish(kept.tag, outcome_line(got)); });
  }

  void watch(const line& asked) {
    watch_request wanted;
    wanted.start = asked.key;
    wanted.wait = false;
    submit(asked, wanted, [this, wanted](const line& kept, answer_body& got) {
      finish(kept.tag, outcome_line(got));
      const auto* first = std::get_if<watch_result>(&got);
      if (!first) return;
      const auto updates = std::make_shared<sink>(self(), kept.tag);
      auto begun = front_.watch({wanted, kept.from}, *first, updates);
      if (!begun) return send(kept.tag, "overloaded too many watches");
      watches_.push_back(begun->id);
      updates->on_update(begun->id, std::move(begun->first));
    });
  }

  void use_password(const line& asked) {
    const auto reply = [alive = self(), tag = asked.tag](const password_result& result) {
      alive->finish(tag, result.too_many_guesses ? "too-many-guesses" : outcome_line(result.body));
    };
    if (asked.verb == "password")
      return front_.set_password({{asked.key}, asked.value}, asked.from, front_.timeout_ms(), reply);
    front_.login({draw_token(asked.key, "login", login_ttl_default).command, asked.value}, client_address(),
                 front_.timeout_ms(), reply);
  }

  frontend& front_;
  bool ordered_;
  request_order order_;
  std::size_t open_ = 0; ///< requests
  std::vector<watch_id> watches_;
  std::vector<watch_id> unsent_; ///< watches with an update in output_
  std::array<char, 4096> buffer_{};
  std::string input_;
  std::string output_;
  std::string writing_;
  boost::asio::const_buffer written_;
  bool reading_ = false;
  bool ended_ = false; ///< no further request is started
};

class line_protocol final : public protocol {
public:
  /// `ordered`: the requests of a connection take effect in their order.
  line_protocol(frontend& front, std::uint16_t port, bool ordered)
      : front_(front), port_(port), ordered_(ordered) {}
  ~line_protocol() override { close(); }

  std::uint16_t port() const { return port_; }

  result<void> listen() override {
    listener_options options{"line", "127.0.0.1", port_};
    options.make_connection = [this](accepted_socket&& accepted) {
      return std::make_shared<line_connection>(front_, ordered_, std::move(accepted));
    };
    auto bound = listener::bind(front_.context(), std::move(options), front_.budget());
    if (!bound) return bound.error();
    listener_ = std::move(*bound);
    port_ = listener_->port();
    return {};
  }
  void start() override { listener_->start(); }
  void drain() override { listener_->drain(); }
  bool idle() const override { return listener_->counters().connections == 0; }
  void close() override {
    if (listener_) listener_->close();
  }

private:
  frontend& front_;
  std::uint16_t port_;
  bool ordered_;
  std::shared_ptr<listener> listener_;
};

} // namespace troupe::net::test
