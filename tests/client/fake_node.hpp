#pragma once

// A client endpoint without a node behind it. Its answers come from a state machine shared by all fake nodes
// of a test, unless the test decides otherwise. Uses real sockets on loopback and its own actor system.

#include "messages/client_protocol.hpp"
#include "messages/type_ids.hpp"
#include "net/peers/middleman.hpp"
#include "tests/storage/state_driver.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace troupe::client::testing {

/// The state shared by all nodes of a test. Lock it before every access.
struct fake_cluster {
  std::mutex lock;
  storage::testing::driver state;
};

/// How a node treats a request.
enum class reaction {
  serve,
  refuse,        ///< no leader
  ignore,        ///< never answer
  apply_and_die, ///< apply the request and stop the node before it can answer
};

class fake_node {
public:
  using script = std::function<reaction(const request&)>;

  /// `decide` is called in the node's actor. The node drops batches above the feature level that it `knows`.
  fake_node(std::shared_ptr<fake_cluster> cluster, script decide, feature_level knows = feature_level_newest)
      : shared_(std::make_shared<shared>()), system_(config_) {
    shared_->cluster = std::move(cluster);
    shared_->decide = std::move(decide);
    shared_->knows = knows;
    auto endpoint = system_.spawn(&fake_node::behave, shared_);
    auto bound = system_.middleman().publish(endpoint, 0, "127.0.0.1");
    if (!bound) throw std::runtime_error(system_.render(bound.error()));
    port_ = *bound;
    endpoint_ = caf::actor_cast<caf::strong_actor_ptr>(endpoint);
  }
  ~fake_node() { caf::anon_send_exit(caf::actor_cast<caf::actor>(endpoint_), caf::exit_reason::kill); }
  fake_node(const fake_node&) = delete;
  fake_node& operator=(const fake_node&) = delete;

  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  /// The cluster status that the node reports.
  void set_status(cluster_status status) {
    std::lock_guard hold{shared_->cluster->lock};
    shared_->status = std::move(status);
  }

private:
  struct config : caf::actor_system_config {
    config() {
      std::string name = "fake-node";
      char* argv[] = {name.data(), nullptr};
      parse(1, argv, "/dev/null");
      announce_network_messages(*this);
      net::configure_middleman(*this, {});
      set("scheduler.max-threads", std::size_t{1});
    }
  };
  struct shared {
    std::shared_ptr<fake_cluster> cluster;
    script decide;
    feature_level knows = 0;
    cluster_status status;
  };

  static client_port_actor::behavior_type behave(client_port_actor::pointer self, std::shared_ptr<shared> s) {
    return {[=](const client_requests& batch) {
      auto to = caf::actor_cast<client_actor>(self->current_sender());
      auto requests = decode_requests(batch.payload);
      if (!requests || std::cmp_greater(batch.payload[0] - batch_format_version, s->knows)) return;
      std::vector<answer> answers;
      for (auto& r : *requests) {
        const auto what = s->decide(r);
        if (what == reaction::ignore) continue;
        if (what == reaction::refuse) {
          answers.push_back({r.id, refusal{refusal_kind::no_leader, 1, "the test refuses"}});
          continue;
        }
        answers.push_back({r.id, serve(*s, r)});
        if (what == reaction::apply_and_die) return self->quit(caf::exit_reason::kill);
      }
      if (!answers.empty()) self->send(to, client_answers{encode_answers(answers, s->knows)});
    }};
  }

  static decltype(answer::body) serve(shared& s, const request& r) {
    std::lock_guard hold{s.cluster->lock};
    auto& state = s.cluster->state;
    if (auto* w = std::get_if<write_request>(&r.body))
      return state.m.apply(state.next(entry_kind::command, w->command));
    if (auto* q = std::get_if<read_request>(&r.body)) return state.m.run(q->body);
    if (std::holds_alternative<status_request>(r.body)) return s.status;
    if (auto* asked = std::get_if<search_request>(&r.body)) return search(*asked);
    if (auto* t = std::get_if<transfer_request>(&r.body)) {
      if (t->target == node_id{"far"}) return refusal{refusal_kind::not_possible, 0, "far is not heard"};
      return transfer_result{t->target, term_t{2}};
    }
    if (auto* m = std::get_if<member_request>(&r.body)) {
      if (m->id == node_id{"far"}) return refusal{refusal_kind::not_possible, 0, "far has not caught up"};
      return member_result{m->action == member_action::add, index_t{4}, 3, 1};
    }
    return snapshot_result{index_t{3}, term_t{2}, 1};
  }

  /// Finds nothing; the query selects the result code.
  static search_result search(const search_request& asked) {
    search_result found;
    if (asked.query == "behind") found.code = search_outcome::not_yet;
    if (asked.query == "off") found.code = search_outcome::no_index;
    if (asked.query == "(") {
      found.code = search_outcome::bad_request;
      found.part = "q";
      found.detail = "no end";
      found.end = 1;
    }
    if (!asked.cursor.empty()) found.code = search_outcome::cursor_gone;
    found.total = asked.limit;
    found.indexed_revision = revision_t{5};
    return found;
  }

  config config_;
  std::shared_ptr<shared> shared_;
  caf::actor_system system_;
  std::uint16_t port_ = 0;
  caf::strong_actor_ptr endpoint_;
};

} // namespace troupe::client::testing
