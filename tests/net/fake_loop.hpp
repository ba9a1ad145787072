#pragma once

// The event loop for tests of the front end's parts: it keeps what it is given, and its time stands still.

#include "net/frontend/loop_services.hpp"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace troupe::net::test {

class fake_loop final : public loop_services {
public:
  clock::time_point now() const override { return time; }
  void send(request&& asked) override { requests.push_back(std::move(asked)); }
  void post(std::function<void()>) override { ADD_FAILURE() << "no part posts"; }
  timer after(clock::duration, std::function<void()>) override {
    ADD_FAILURE() << "the parts are told the time";
    return nullptr;
  }
  void offload(std::function<void()> work, std::function<void()> done) override {
    offloaded.emplace_back(std::move(work), std::move(done));
  }

  /// Removes and returns the only request.
  request take() {
    EXPECT_EQ(requests.size(), 1u);
    auto all = std::exchange(requests, {});
    return all.empty() ? request{} : std::move(all.front());
  }

  clock::time_point time{std::chrono::hours{1}};
  std::vector<request> requests;
  std::vector<std::pair<std::function<void()>, std::function<void()>>> offloaded;
};

} // namespace troupe::net::test
