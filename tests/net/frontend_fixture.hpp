#pragma once

// The front end and a fake node, which is one actor with a map.

#include "messages/known_cluster.hpp"
#include "net/frontend/event_loop.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <prometheus/registry.h>

#include <condition_variable>
#include <map>
#include <mutex>

namespace troupe::net::test {

using namespace std::chrono_literals;

/// The requests that the fake node has received. Shared between its thread and that of the test.
struct node_log {
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<std::size_t> batches; ///< number of requests in each
  answer_sink_actor sink;
  std::vector<request> held; ///< requests without an answer: their key begins with "hold"
  bool holds_all = false;    ///< all other requests stay without an answer too

  /// Waits for `count` requests without an answer, removes and returns them.
  std::vector<request> take(std::size_t count) {
    std::unique_lock lock{mutex};
    EXPECT_TRUE(changed.wait_for(lock, 10s, [&] { return held.size() >= count; }));
    return std::exchange(held, {});
  }
};

inline std::string key_of(const request& asked) {
  if (auto* read = std::get_if<read_request>(&asked.body))
    if (auto* get = std::get_if<get_query>(&read->body)) return get->key;
  if (auto* watch = std::get_if<watch_request>(&asked.body)) return watch->start;
  if (auto* access = std::get_if<access_request>(&asked.body)) return access->user;
  if (auto* write = std::get_if<write_request>(&asked.body)) {
    auto decoded = decode_command(write->command.view());
    if (auto* change = std::get_if<access_change>(&decoded.value().body))
      if (auto* token = std::get_if<add_token>(&change->what)) return token->user;
    auto* asks = std::get_if<transaction>(&decoded.value().body);
    if (auto* put = asks ? std::get_if<put_operation>(&asks->success.at(0)) : nullptr) return put->key;
  }
  return {};
}

/// Stores values in a map, without a log.
inline request_handler_actor::behavior_type fake_node(request_handler_actor::pointer self,
                                                      std::shared_ptr<node_log> log) {
  auto values = std::make_shared<std::map<std::string, blob>>();
  return {[self, values, log = std::move(log)](request_batch& batch, const answer_sink_actor& sink) {
    answer_batch answers;
    std::lock_guard lock{log->mutex};
    log->batches.push_back(batch.requests.size());
    log->sink = sink;
    for (auto& asked : batch.requests) {
      const auto key = key_of(asked);
      if (log->holds_all || key.starts_with("hold")) {
        log->held.push_back(std::move(asked));
      } else if (auto* write = std::get_if<write_request>(&asked.body); write && !key.empty()) {
        const auto decoded = decode_command(write->command.view());
        const auto& put = std::get<put_operation>(std::get<transaction>(decoded.value().body).success.at(0));
        (*values)[key] = put.value;
        command_result result;
        result.succeeded = true;
        result.revision = revision_t{values->size()};
        result.results = {put_result{true}};
        answers.answers.push_back({asked.id, std::move(result)});
      } else if (std::holds_alternative<read_request>(asked.body)) {
        query_result result;
        if (auto it = values->find(key); it != values->end()) {
          key_value found;
          found.key = key;
          found.value = it->second;
          result.items.push_back(found);
        }
        answers.answers.push_back({asked.id, std::move(result)});
      } else if (std::holds_alternative<status_request>(asked.body)) {
        answers.answers.push_back({asked.id, cluster_status{}});
      } else {
        answers.answers.push_back({asked.id, refusal{refusal_kind::no_leader, 100, "none"}});
      }
    }
    log->changed.notify_all();
    if (!answers.answers.empty()) self->send(sink, std::move(answers));
  }};
}

class frontend_fixture : public ::testing::Test {
protected:
  /// Add the protocols, and then call run().
  void make_loop() {
    frontend_options options{settings};
    options.cluster = [known = cluster] { return known->get(); };
    loop = std::make_unique<event_loop>(std::move(options), std::make_shared<prometheus::Registry>());
  }
  void run() {
    node = system.spawn(fake_node, log);
    actor = loop->start(system, node);
  }
  void TearDown() override {
    if (loop && actor) stop();
    caf::anon_send_exit(node, caf::exit_reason::user_shutdown);
    log->sink = nullptr;
  }
  /// Ends the loop and returns how long that took.
  std::chrono::milliseconds stop() {
    const auto begin = std::chrono::steady_clock::now();
    caf::scoped_actor self{system};
    self->monitor(actor);
    self->send_exit(actor, caf::exit_reason::user_shutdown);
    bool down = false;
    self->receive([&](const caf::down_msg&) { down = true; }, caf::after(10s) >> [] {});
    EXPECT_TRUE(down);
    loop->join();
    const auto took = std::chrono::steady_clock::now() - begin;
    actor = nullptr;
    loop.reset();
    return std::chrono::duration_cast<std::chrono::milliseconds>(took);
  }

  /// The only request that the fake node has left to the test.
  request asked() {
    auto held = log->take(1);
    EXPECT_EQ(held.size(), 1u);
    return std::move(held.at(0));
  }
  void answer(const request& one, answer_body body) {
    answer_batch answers;
    answers.answers.push_back({one.id, std::move(body)});
    caf::anon_send(log->sink, std::move(answers));
  }

  config::limit_settings settings; ///< for make_loop()
  std::shared_ptr<known_cluster> cluster = std::make_shared<known_cluster>();
  caf::actor_system_config system_config;
  caf::actor_system system{system_config};
  std::shared_ptr<node_log> log = std::make_shared<node_log>();
  std::unique_ptr<event_loop> loop;
  request_handler_actor node;
  caf::actor actor;
};

} // namespace troupe::net::test
