#pragma once

#include "actors/messages/raft_messages.hpp"
#include "actors/search/embed_worker_actor.hpp"
#include "actors/search/embedder_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "tests/actors/fake_model.hpp"
#include "tests/actors/search_samples.hpp"

#include <functional>

namespace troupe::test::embedder_tests {

/// An embedder with a real storage actor, and a probe in the place of the Raft actor.
class embedder_test : public testing::Test {
protected:
  void start(embedder_options o, bool workers = true) {
    manager = s.spawn(storage_behavior, machine, storage_options{});
    auto wo = worker_options;
    wo.make = make;
    embed_worker_actor front;
    embed_worker_actor back;
    if (workers) front = s.spawn(embed_worker_behavior, wo), back = s.spawn(embed_worker_behavior, wo);
    actor = s.spawn(embedder_behavior, o, raft.pointer(), manager, front, back);
    tick_to(1'000);
  }
  void tick_to(std::int64_t ms) {
    raft.tell(actor, at_ms(ms));
    s.run();
  }
  void lead(bool leads = true) {
    raft.tell(actor, leadership{leads});
    s.run();
  }
  void apply(const command& c) {
    raft.tell(manager, apply_batch{{entry_of(machine->applied().value + 1, encode_command(c))}});
    s.run();
  }
  /// The proposals of the embedder since the last call.
  struct proposal {
    std::uint64_t id;
    command what;
    answer_sink_actor sink;
  };
  std::vector<proposal> proposed() {
    std::vector<proposal> out;
    for (auto& r : raft.log()) {
      if (!r.is<request_batch>()) continue;
      for (auto& one : r.as<request_batch>().requests)
        out.push_back({one.id, *decode_command(std::get<write_request>(one.body).command.view()),
                       r.content.get_as<answer_sink_actor>(1)});
    }
    raft.clear();
    return out;
  }
  /// Applies proposals until there are no more; returns their transactions.
  std::vector<transaction> settle() {
    std::vector<transaction> out;
    for (auto batch = proposed(); !batch.empty(); batch = proposed())
      for (auto& p : batch) {
        apply(p.what);
        if (auto* t = std::get_if<transaction>(&p.what.body)) out.push_back(*t);
        raft.tell(p.sink, answer_batch{{{p.id, command_result{}}}});
        s.run();
      }
    return out;
  }
  static std::size_t value_embeddings(const std::vector<transaction>& all) {
    std::size_t n = 0;
    for (auto& t : all)
      n += t.success.size();
    return n;
  }
  static embedder_options options_of(embedding_model m) {
    embedder_options o;
    o.model = std::move(m);
    return o;
  }

  embed_worker_options worker_options;
  std::function<result<std::unique_ptr<search::embedder>>()> make = [] { return fake_model::make(16); };
  stage s;
  probe raft{s};
  std::shared_ptr<storage::state_machine> machine = std::make_shared<storage::state_machine>();
  storage_actor manager;
  embedder_actor actor;
};

} // namespace troupe::test::embedder_tests
