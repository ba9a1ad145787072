#pragma once

// The parts of the Raft actor without actors: nodes whose consensus cores exchange messages in memory, and
// record what their parts send.

#include "actors/raft/core_start.hpp"
#include "actors/raft/raft_context.hpp"
#include "tests/actors/actor_samples.hpp"

#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <deque>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace troupe::test {

class recorded_outbox final : public raft_outbox {
public:
  void send(node_message message) override { messages.push_back(std::move(message)); }
  void send(const connected_peer& to, link_send batch) override {
    for (auto& m : batch.messages)
      to_peers.emplace_back(to.identity.id.name, std::move(m));
  }
  void send(const answer_sink_actor&, answer_batch batch) override {
    for (auto& a : batch.answers)
      answers.push_back(std::move(a));
  }

  /// Removes and returns the messages of one type to other actors.
  template <class T>
  std::vector<T> drain() {
    std::vector<T> out;
    std::erase_if(messages, [&](auto& m) {
      auto* found = std::get_if<T>(&m);
      if (found) out.push_back(std::move(*found));
      return found != nullptr;
    });
    return out;
  }
  /// Removes and returns the messages of one type to this peer.
  template <class T>
  std::vector<T> drain(const std::string& peer) {
    std::vector<T> out;
    std::erase_if(to_peers, [&](auto& m) {
      auto* found = m.first == peer ? std::get_if<T>(&m.second) : nullptr;
      if (found) out.push_back(std::move(*found));
      return found != nullptr;
    });
    return out;
  }

  std::vector<node_message> messages;
  std::vector<std::pair<std::string, peer_message>> to_peers;
  std::vector<answer> answers;
};

struct group_node {
  group_node(const std::string& name, const membership& members, std::uint64_t number,
             const backup_options& backup = {})
      : ctx(options_of(name, number, backup), out, {}), start(ctx) {
    start.formed({members, false, *members.find(node_id{name})});
    start.first_entry_persisted({1, {}, {}, 1});
    start.first_entry_recorded();
  }
  static raft_options options_of(const std::string& name, std::uint64_t number,
                                 const backup_options& backup = {}) {
    raft_options o;
    o.self = node_id{name};
    o.incarnation = incarnation_t{1'000 + number};
    o.seed = number;
    o.backup = backup;
    o.allows_read_replicas = true;
    o.core.log_time_step_ms = 38;
    return o;
  }

  /// The answer to this request, if it was given. Fails the test when there are two.
  std::optional<answer> answer_to(std::uint64_t id) {
    ctx.answers.flush(&ctx.out);
    std::optional<answer> found;
    for (auto& a : out.answers) {
      if (a.id != id) continue;
      EXPECT_FALSE(found) << "answered twice";
      found = a;
    }
    return found;
  }
  std::optional<refusal_kind> refusal_of(std::uint64_t id) {
    auto a = answer_to(id);
    return a ? refusal_in(*a) : std::nullopt;
  }

  recorded_outbox out;
  raft_context ctx;
  core_start start;
  std::vector<entry> applied;
  /// Called with each output of the core, after it was written and sent.
  std::function<void(raft::output&)> on_output = [](raft::output&) {};
};

/// Everything is durable at once, unless a disk hangs. Time passes only when a test says so.
class raft_group {
public:
  explicit raft_group(std::initializer_list<const char*> names, const backup_options& backup = {})
      : members_(members_of(names)) {
    spdlog::set_level(spdlog::level::off);
    for (auto& m : members_.members)
      nodes_.emplace_back(m.id.name, members_, nodes_.size() + 1, backup);
    for (auto& n : nodes_)
      for (auto& m : members_.members)
        if (m.id != n.ctx.options.self) connect(n, m);
    settle();
  }

  group_node& at(const std::string& name) {
    for (auto& n : nodes_)
      if (n.ctx.options.self.name == name) return n;
    throw std::runtime_error("no node " + name);
  }
  static void connect(group_node& n, const member& peer) {
    n.ctx.peers.connect({peer.id, {}, true, peer, {}, incarnation_t{1}});
  }
  void isolate(const std::string& name) { isolated_.insert(name); }
  void heal() { isolated_.clear(); }
  /// The node's log stores nothing until the disk works again.
  void hang_disk(const std::string& name) { hanging_.emplace(name, 0); }
  void mend_disk(const std::string& name) {
    const auto unstored = hanging_.extract(name);
    if (unstored && unstored.mapped() != 0) at(name).ctx.core->persisted(unstored.mapped());
    settle();
  }

  /// Makes this node the leader, by a leadership transfer if another node leads.
  void elect(const std::string& name) {
    for (auto& n : nodes_)
      if (n.ctx.leads()) n.ctx.core->transfer_leadership(node_id{name});
    settle();
    auto& core = *at(name).ctx.core;
    for (int ticks = 0; ticks < 100 && core.role() != raft::role_kind::leader; ++ticks) {
      core.tick(0);
      settle();
    }
    ASSERT_EQ(core.role(), raft::role_kind::leader);
  }
  /// Ticks every core.
  void pass(unsigned ticks) {
    for (; ticks > 0; --ticks) {
      for (auto& n : nodes_)
        n.ctx.core->tick(0);
      settle();
    }
  }
  /// Carries out the output of all cores until there is none left.
  void settle() {
    for (bool moved = true; moved;) {
      moved = false;
      for (auto& n : nodes_) {
        auto out = n.ctx.core->ready();
        if (out.empty()) continue;
        moved = true;
        carry_out(n, out);
      }
    }
  }

private:
  void carry_out(group_node& n, raft::output& out) {
    auto& self = n.ctx.options.self;
    if (out.persist) {
      if (auto hangs = hanging_.find(self.name); hangs != hanging_.end())
        hangs->second = out.persist->number;
      else
        n.ctx.core->persisted(out.persist->number);
    }
    for (auto& m : out.messages)
      for (auto& to : nodes_)
        if (to.ctx.options.self == m.to && !isolated_.contains(self.name) && !isolated_.contains(m.to.name))
          to.ctx.core->step(self, m.body);
    n.applied.insert(n.applied.end(), out.apply.begin(), out.apply.end());
    if (!out.apply.empty()) n.ctx.core->applied(out.apply.back().index);
    n.on_output(out);
  }

  membership members_;
  std::deque<group_node> nodes_;
  std::set<std::string> isolated_;
  std::map<std::string, std::uint64_t> hanging_; ///< the newest batch that is not stored, by node; 0: none
};

} // namespace troupe::test
