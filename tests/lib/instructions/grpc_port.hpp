#pragma once

// One gRPC connection from the bytes of calls to those of their answers: HTTP/2, etcd's messages and the
// front end. The node's answers are made up, since replicas.hpp counts what they cost.

#include "net/etcd/service.hpp"
#include "net/frontend/frontend.hpp"
#include "net/grpc/session.hpp"

#include <boost/asio/io_context.hpp>
#include <prometheus/registry.h>

#include <stdexcept>

namespace troupe::instructions {

class grpc_port final : net::loop_services, net::grpc_client {
public:
  /// Returns the number of calls that have succeeded so far.
  std::size_t serve(std::string_view bytes, const net::answer_body& to_each) {
    session_.receive(bytes, {});
    session_.advance({});
    for (const auto id : asked_) {
      answer one{id, to_each};
      front_.answered(one);
    }
    asked_.clear();
    output_.clear();
    session_.advance({});
    session_.write_to(output_, SIZE_MAX);
    return succeeded_;
  }

private:
  clock::time_point now() const override { return {}; }
  void send(request&& asked) override { asked_.push_back(asked.id); }
  void post(std::function<void()>) override { throw std::logic_error("work for a later turn"); }
  net::timer after(clock::duration, std::function<void()>) override { return std::make_shared<int>(); }
  void offload(std::function<void()>, std::function<void()>) override {
    throw std::logic_error("work for a thread");
  }
  void wake() override {}
  std::string address() const override { return "127.0.0.1"; }
  connection_guard client_guard() const override { return {}; }
  const blob& certified_name() const override { return name_; }

  blob name_;
  std::vector<std::uint64_t> asked_;
  std::string output_;
  std::size_t succeeded_ = 0;
  boost::asio::io_context sockets_;
  net::frontend front_{*this, sockets_, {}, std::make_shared<prometheus::Registry>()};
  net::etcd_service service_{front_, {node_id{"n1"}}};
  net::grpc_context context_{
      .service = service_,
      .memory = front_.budget()->memory,
      .on_ended = [this](const net::ended_call& call) { succeeded_ += call.code == net::rpc_code::ok; }};
  net::grpc_session session_{context_, *this};
};

} // namespace troupe::instructions
