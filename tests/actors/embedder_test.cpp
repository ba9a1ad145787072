// The embedder: the model that it sets, the values that it embeds, and its proposals.

#include "command/vectors.hpp"
#include "tests/actors/embedder_fixture.hpp"

namespace troupe::test::embedder_tests {
namespace {

TEST_F(embedder_test, only_the_leader_sets_the_model_and_embeds) {
  start(options_of(test_model()));
  apply(putting_text("a", "red shoes"));
  tick_to(2'000);
  EXPECT_TRUE(proposed().empty());
  lead();
  auto first = proposed();
  ASSERT_EQ(first.size(), 1u);
  ASSERT_TRUE(std::holds_alternative<set_embedding>(first[0].what.body));
  EXPECT_EQ(std::get<set_embedding>(first[0].what.body).model, test_model());
}

TEST_F(embedder_test, every_value_gets_its_vector_or_the_word_that_it_has_none) {
  start(options_of(test_model()));
  for (int i = 0; i < 40; ++i)
    apply(putting_text("k" + std::to_string(i), "text number " + std::to_string(i)));
  apply(putting_text("bad", "impossible"));
  apply(putting_text("empty", ""));
  apply(putting("raw", "bytes are not embedded"));
  lead();
  for (std::int64_t ms = 2'000; ms < 30'000; ms += 500)
    settle(), tick_to(ms);
  EXPECT_EQ(machine->pending_vectors(), 0u) << "what cannot be embedded is given up";
  EXPECT_EQ(machine->vector_revision(), machine->revision());
  apply(putting_text("later", "green hats"));
  EXPECT_EQ(value_embeddings(settle()), 1u) << "a value that comes later is embedded at once";
  EXPECT_EQ(machine->vector_revision(), machine->revision());
}

TEST_F(embedder_test, several_threads_share_a_batch_and_each_vector_belongs_to_its_value) {
  auto o = options_of(test_model());
  o.threads = 4;
  o.batch_values = 2;
  start(o);
  const auto text_of = [](std::size_t i) { return "text " + std::string(1 + i * 7 % 40, 'x'); };
  for (std::size_t i = 0; i < 100; ++i)
    apply(putting_text(std::to_string(i), text_of(i)));
  lead();
  std::size_t largest = 0;
  for (const auto& batch : settle()) {
    largest = std::max(largest, batch.success.size());
    for (const auto& op : batch.success) {
      const auto& made = std::get<put_embedding_operation>(op);
      EXPECT_EQ(made.vectors, encode_vectors(*fake_model{16}.embed(text_of(std::stoul(made.key)))));
    }
  }
  EXPECT_EQ(largest, 32u);
  EXPECT_EQ(machine->pending_vectors(), 0u);
}

TEST_F(embedder_test, gives_way_to_writes_between_two_batches) {
  std::int64_t now = 0, worked = 0;
  worker_options.now_ms = [&] { return now += 40; };
  worker_options.worked_ms = [&] { return worked += 10; };
  auto o = options_of(test_model());
  o.batch_values = 1;
  start(o);
  for (auto* key : {"a", "b", "c"})
    apply(putting_text(key, "a text"));
  lead();
  auto first = proposed(); // the model
  ASSERT_EQ(first.size(), 1u);
  apply(first[0].what);
  raft.tell(first[0].sink, answer_batch{{{first[0].id, command_result{}}}});
  s.run();
  apply(putting_text("d", "written while the first one was embedded"));
  EXPECT_EQ(value_embeddings(settle()), 1u);
  tick_to(1'020);
  EXPECT_EQ(value_embeddings(settle()), 0u) << "it worked 10 of 40 ms and rests for 60 more";
  tick_to(1'100);
  EXPECT_EQ(value_embeddings(settle()), 3u) << "there were no more writes";
}

TEST_F(embedder_test, a_value_outside_the_scope_is_skipped) {
  auto o = options_of(test_model());
  o.scope.prefixes = {"docs/"};
  start(o);
  apply(putting_text("docs/a", "one"));
  apply(putting_text("other", "two"));
  lead();
  auto all = settle();
  ASSERT_EQ(value_embeddings(all), 2u);
  for (auto& op : all.back().success) {
    auto& a = std::get<put_embedding_operation>(op);
    EXPECT_EQ(a.outcome, a.key == "docs/a" ? embedding_outcome::embedded : embedding_outcome::skipped);
  }
}

TEST_F(embedder_test, only_a_value_that_is_refused_is_given_up) {
  std::int64_t ms = 2'000;
  worker_options.now_ms = [&] { return ms; };
  start(options_of(test_model()));
  apply(putting_text("a", "away"));
  apply(putting_text("aa", "impossible"));
  for (int i = 0; i < 40; ++i)
    apply(putting_text("b" + std::to_string(i), "fine"));
  lead();
  settle();
  EXPECT_EQ(machine->pending_vectors(), 2U) << "the others do not wait for them";
  for (; ms < 100'000; ms += 500)
    settle(), tick_to(ms);
  EXPECT_EQ(machine->pending_vectors(), 1U);
  EXPECT_EQ(machine->changes_after({}, 0).failed, 1U);
}

TEST_F(embedder_test, a_text_is_embedded_once_although_its_vector_has_to_wait) {
  constexpr std::uint32_t dimension = 4'096;
  constexpr int values = 300; // Their vectors do not fit into one proposal.
  struct counting_model : fake_model {
    explicit counting_model(int& count) : fake_model(4'096), texts(count) {}
    search::embedded_batch embed_all(std::span<const std::string> asked,
                                     const search::embed_terms& terms) override {
      texts += static_cast<int>(std::ranges::count(asked, "paid"));
      return fake_model::embed_all(asked, terms);
    }
    int& texts;
  };
  int texts = 0;
  make = [&] { return std::unique_ptr<search::embedder>{std::make_unique<counting_model>(texts)}; };
  auto o = options_of(test_model("fake@1", dimension));
  o.batch_values = values;
  start(o);
  apply({{}, {}, set_embedding{o.model}});
  for (int i = 0; i < values; ++i)
    apply(putting_text(std::to_string(i), "paid"));
  lead();
  for (std::int64_t ms = 10'000; ms <= 20'000; ms += 10'000) {
    const auto first = proposed().at(0);
    raft.tell(first.sink, answer_batch{{{first.id, refusal{refusal_kind::memory_full, 0, "full"}}}});
    s.run();
    tick_to(ms);
  }
  EXPECT_EQ(settle().size(), 2U);
  EXPECT_EQ(machine->pending_vectors(), 0U);
  EXPECT_EQ(texts, values);
}

TEST_F(embedder_test, a_model_with_prefixes_waits_for_the_floor) {
  auto model = test_model();
  model.query_prefix = "query: ";
  start(options_of(model));
  apply({{}, {}, set_embedding{test_model()}});
  lead();
  tick_to(5'000);
  EXPECT_TRUE(proposed().empty());
  apply({{}, {}, raise_feature_level{feature_level_floor}});
  tick_to(7'000);
  settle();
  EXPECT_EQ(machine->embedding().model, model);
}

TEST_F(embedder_test, one_that_is_alone_in_its_batch_does_not_stop_those_behind_it) {
  auto o = options_of(test_model());
  o.batch_values = 1;
  o.batch_bytes = 1;
  start(o);
  apply(putting_text("a", "away"));
  apply(putting_text("b", "fine"));
  apply(putting_text("c", "fine"));
  lead();
  for (std::int64_t ms = 2'000; ms < 20'000; ms += 500)
    settle(), tick_to(ms);
  EXPECT_EQ(machine->pending_vectors(), 1u);
}

TEST_F(embedder_test, while_the_maker_is_away_nothing_is_given_up) {
  bool away = true;
  make = [&]() -> result<std::unique_ptr<search::embedder>> {
    if (away) return error{errc::unavailable, "nobody answers"};
    return fake_model::make(16);
  };
  start(options_of(test_model()));
  for (int i = 0; i < 20; ++i)
    apply(putting_text("k" + std::to_string(i), "fine"));
  lead();
  std::int64_t ms = 2'000;
  for (; ms < 100'000; ms += 500)
    settle(), tick_to(ms);
  EXPECT_EQ(machine->pending_vectors(), 20u);
  away = false;
  for (; ms < 110'000; ms += 500)
    settle(), tick_to(ms);
  EXPECT_EQ(machine->pending_vectors(), 0u);
  for (int i = 0; i < 20; ++i)
    EXPECT_EQ(machine->changes_after({}, 1u << 20).items[static_cast<std::size_t>(i)].embedding->outcome,
              embedding_outcome::embedded);
}

TEST_F(embedder_test, vectors_of_clients_are_not_dropped_for_another_model) {
  start(options_of(test_model()));
  command theirs;
  theirs.body = set_embedding{{embedding_provider::client, "mine@1", 3, vector_metric::l2}};
  apply(theirs);
  lead();
  for (std::int64_t ms = 2'000; ms < 10'000; ms += 500)
    tick_to(ms);
  EXPECT_TRUE(proposed().empty());
}

TEST_F(embedder_test, vectors_are_not_dropped_for_none_unless_the_file_says_so) {
  auto o = options_of({});
  start(o, false);
  command theirs;
  theirs.body = set_embedding{test_model()};
  apply(theirs);
  lead();
  tick_to(5'000);
  EXPECT_TRUE(proposed().empty());
  caf::anon_send_exit(actor, caf::exit_reason::kill);
  s.run();
  o.replace = true;
  actor = s.spawn(embedder_behavior, o, raft.pointer(), manager, embed_worker_actor{}, embed_worker_actor{});
  lead();
  settle();
  EXPECT_EQ(machine->embedding().model.provider, embedding_provider::none);
}

TEST_F(embedder_test, a_proposal_that_is_not_taken_is_made_again_after_a_pause) {
  start(options_of(test_model()));
  lead();
  settle();
  tick_to(1'100);
  apply(putting_text("a", "one"));
  auto first = proposed();
  ASSERT_EQ(first.size(), 1u);
  raft.tell(first[0].sink, answer_batch{{{first[0].id, refusal{refusal_kind::overloaded, 0, {}}}}});
  s.run();
  EXPECT_TRUE(proposed().empty());
  tick_to(1'500);
  EXPECT_TRUE(proposed().empty());
  tick_to(2'500);
  EXPECT_EQ(proposed().size(), 1u);
}

TEST_F(embedder_test, who_no_longer_leads_proposes_nothing_and_goes_on_when_it_leads_again) {
  start(options_of(test_model()));
  lead();
  settle();
  lead(false);
  apply(putting_text("a", "one"));
  tick_to(9'000);
  EXPECT_TRUE(proposed().empty());
  lead();
  settle();
  EXPECT_EQ(machine->pending_vectors(), 0u);
}

/// During an upgrade leaders of both versions may alternate.
TEST_F(embedder_test, a_later_version_of_the_model_stays) {
  start(options_of(test_model("fake@1.9")));
  command later;
  later.body = set_embedding{test_model("fake@1.10")};
  apply(later);
  apply(putting_text("a", "one"));
  lead();
  for (std::int64_t ms = 2'000; ms < 10'000; ms += 500)
    tick_to(ms);
  EXPECT_TRUE(proposed().empty());
  EXPECT_EQ(machine->embedding().model, test_model("fake@1.10"));
}

TEST_F(embedder_test, another_model_embeds_everything_anew) {
  start(options_of(test_model("fake@1")));
  apply(putting_text("a", "one"));
  lead();
  settle();
  auto before = machine->embedding().id;
  // Set another model, as a leader with another cluster file does.
  command other;
  other.body = set_embedding{test_model("other@2")};
  apply(other);
  EXPECT_EQ(machine->pending_vectors(), 1u);
  settle();
  tick_to(3'000);
  settle();
  EXPECT_EQ(machine->embedding().model, test_model("fake@1")) << "this leader's file counts";
  EXPECT_GT(machine->embedding().id, before);
  EXPECT_EQ(machine->pending_vectors(), 0u);
}

TEST_F(embedder_test, without_a_model_nothing_is_proposed) {
  start(options_of({}), false);
  apply(putting_text("a", "one"));
  lead();
  tick_to(3'000);
  EXPECT_TRUE(proposed().empty());
}

TEST_F(embedder_test, a_clients_model_is_set_and_nothing_embedded) {
  start(options_of({embedding_provider::client, "mine@1", 3, vector_metric::l2}), false);
  apply(putting_text("a", "one"));
  lead();
  settle();
  tick_to(3'000);
  EXPECT_TRUE(proposed().empty());
  EXPECT_EQ(machine->embedding().model.name, "mine@1");
  EXPECT_EQ(machine->vector_revision(), machine->revision());
}

} // namespace
} // namespace troupe::test::embedder_tests
