#pragma once

// A service for the tests and the fuzzer of net/grpc, and a session with it.

#include "net/grpc/session.hpp"

#include <array>
#include <charconv>

namespace troupe::net::test {

/// Answers each message with itself, except for: "hold" (no answer), "pause" (reads no more), "fail TEXT" and
/// "bytes N" (so many, half of them shared).
class echo_service final : public rpc_service {
public:
  static constexpr std::size_t request_max = 100'000;

  std::vector<rpc_call*> open_calls; ///< that have a handler, oldest first
  std::size_t messages = 0;
  std::size_t writables = 0;
  std::size_t answer_max = SIZE_MAX; ///< of "bytes N"

  std::span<const rpc_method> methods() const override { return methods_; }
  std::unique_ptr<rpc_handler> open(std::size_t method, rpc_call& call) override {
    return std::make_unique<echo>(*this, call, methods_.at(method).client_streams);
  }
  rpc_status unknown_method(std::string_view path) const override {
    return {rpc_code::unimplemented, "no " + std::string{path}};
  }
  std::size_t message_bytes_max() const override { return request_max; }

private:
  class echo final : public rpc_handler {
  public:
    echo(echo_service& service, rpc_call& call, bool streams)
        : service_(service), call_(call), streams_(streams) {
      service_.open_calls.push_back(&call_);
    }
    ~echo() override { std::erase(service_.open_calls, &call_); }

    void on_message(std::string_view message) override {
      ++service_.messages;
      if (message == "hold") return;
      if (message == "pause") return call_.pause_reading(true);
      if (message.starts_with("fail "))
        return call_.finish({rpc_code::not_found, std::string{message.substr(5)}});
      if (message.starts_with("bytes ")) {
        std::size_t size = 0;
        std::from_chars(message.data() + 6, message.data() + message.size(), size);
        size = std::min(size, service_.answer_max);
        call_.send(std::string(size / 2, 'a'), std::make_shared<const std::string>(size - size / 2, 'b'));
      } else {
        call_.send(std::string{message}, nullptr);
      }
      if (!streams_) call_.finish({});
    }
    void on_half_close() override { call_.finish({}); }
    void on_writable() override { ++service_.writables; }

  private:
    echo_service& service_;
    rpc_call& call_;
    bool streams_;
  };

  static constexpr std::array<rpc_method, 3> methods_{
      {{"/t.Echo/One"}, {"/t.Echo/Many", true, true}, {"/t.Echo/Wait", false, false, true}}};
};

/// In the place of a connection.
class echo_port : public grpc_client {
public:
  echo_service service;
  memory_budget memory{0, std::size_t{256} << 20};
  grpc_context context{service, memory};
  blob name;
  grpc_session::clock::time_point now;
  std::unique_ptr<grpc_session> session = std::make_unique<grpc_session>(context, *this);

  /// What the session writes until it has nothing more to do.
  std::string output() {
    std::string out;
    for (auto before = SIZE_MAX; std::exchange(woken_, false) || before != out.size();) {
      before = out.size();
      session->advance(now);
      session->write_to(out, out.size() + 100'000);
    }
    return out;
  }

  void wake() override { woken_ = true; }
  std::string address() const override { return "127.0.0.1"; }
  connection_guard client_guard() const override { return {}; }
  const blob& certified_name() const override { return name; }

private:
  bool woken_ = false;
};

} // namespace troupe::net::test
