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

TEST_F(embedder_test, a_model_with_prefixes_waits_for_level_9) {
  auto model = test_model();
  model.query_prefix = "query: ";
  start(options_of(model));
  apply({{}, {}, set_embedding{test_model()}});
  lead();
  tick_to(5'000);
  EXPECT_TRUE(proposed().empty());
  apply({{}, {}, raise_feature_level{9}});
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

class embedder_sync : public embedder_test {
protected:
  void write(command c, std::uint64_t id = 7) {
    write_request w{encode_command(c), true};
    raft.tell(actor, embed_writes{{{id, 5'000, w}}}, sink.as<answer_sink_actor>());
    s.run();
  }
  std::optional<refusal> refused() {
    auto batches = sink.take<answer_batch>();
    if (batches.empty()) return std::nullopt;
    auto* r = std::get_if<refusal>(&batches[0].answers[0].body);
    return r ? std::optional{*r} : std::nullopt;
  }

  probe sink{s};
};

TEST_F(embedder_sync, the_vector_travels_with_the_value) {
  start(options_of(test_model()));
  lead();
  settle();
  write(putting_text("a", "red shoes"));
  auto p = proposed();
  ASSERT_EQ(p.size(), 1u);
  EXPECT_EQ(p[0].id, 7u) << "the answer goes to who asked";
  EXPECT_EQ(p[0].sink, sink.as<answer_sink_actor>());
  apply(p[0].what);
  EXPECT_EQ(machine->vector_revision(), machine->revision());
  EXPECT_EQ(machine->pending_vectors(), 0u);
}

TEST_F(embedder_sync, only_the_value_that_stays_is_embedded) {
  start(options_of(test_model()));
  lead();
  settle();
  auto c = putting_text("a", "first");
  auto& t = std::get<transaction>(c.body);
  t.success.emplace_back(storage::testing::put_of("a", "second", media_type::text));
  t.success.emplace_back(storage::testing::put_of("b", "gone", media_type::text));
  t.success.emplace_back(delete_operation{"b"});
  t.success.emplace_back(storage::testing::put_of("c", "5", media_type::text));
  t.success.emplace_back(increment_operation{"c", 1});
  t.success.emplace_back(storage::testing::put_of("d/1", "gone", media_type::text));
  t.success.emplace_back(delete_range_operation{"d", "e"});
  write(c);
  auto p = proposed();
  ASSERT_EQ(p.size(), 1u);
  auto& ops = std::get<transaction>(p[0].what.body).success;
  ASSERT_EQ(ops.size(), 9u);
  auto& a = std::get<put_embedding_operation>(ops[8]);
  EXPECT_EQ(a.key, "a");
  auto expected = fake_model{16}.embed("second");
  EXPECT_EQ(decode_vectors(a.vectors.view(), 16)->vectors, expected->vectors);
}

TEST_F(embedder_sync, the_vector_is_that_of_the_nested_branch_that_runs) {
  start(options_of(test_model()));
  lead();
  settle();
  apply({{}, {}, raise_feature_level{levels::rich_transactions}});
  const auto other = storage::testing::put_of("a", "inner", media_type::text);
  const std::pair<transaction, std::string> cases[]{{{{}, {}, {delete_operation{"a"}}}, "outer"},
                                                    {{{}, {}, {delete_range_operation{"a", "b"}}}, "outer"},
                                                    {{{}, {transaction{{}, {}, {other}}}, {}}, "outer"},
                                                    {{{}, {other}, {}}, "inner"},
                                                    {{{}, {delete_range_operation{"a", "b"}}, {}}, ""}};
  for (const auto& [nested, stays] : cases) {
    auto c = putting_text("a", "outer");
    std::get<transaction>(c.body).success.emplace_back(nested);
    write(c);
    const auto p = proposed();
    const auto& t = std::get<transaction>(p.at(0).what.body);
    EXPECT_TRUE(std::holds_alternative<transaction>(t.success.at(1))) << "results keep their places";
    apply(p[0].what);
    EXPECT_EQ(machine->pending_vectors(), 0u) << stays;
    if (stays.empty()) continue;
    const put_embedding_operation* last = nullptr;
    const std::function<void(const transaction&)> follow = [&](const transaction& running) {
      for (const auto& op : running.success) {
        if (const auto* inner = std::get_if<transaction>(&op)) follow(*inner);
        if (const auto* embedding = std::get_if<put_embedding_operation>(&op)) last = embedding;
      }
    };
    follow(t);
    ASSERT_TRUE(last);
    EXPECT_EQ(decode_vectors(last->vectors.view(), 16)->vectors, fake_model{16}.embed(stays)->vectors);
  }
}

TEST_F(embedder_sync, is_refused_with_a_patch) {
  start(options_of(test_model()));
  write({{}, {}, transaction{{}, {transaction{{}, {}, {merge_patch_operation{"a", blob{"{}"}}}}}, {}}});
  const auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::invalid);
  EXPECT_NE(r->detail.find("vectors=wait"), std::string::npos);
}

TEST_F(embedder_sync, is_refused_while_the_cluster_has_another_model) {
  start(options_of(test_model()));
  write(putting_text("a", "x"));
  auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::overloaded);
}

TEST_F(embedder_sync, is_refused_without_a_model) {
  start(options_of({}), false);
  write(putting_text("a", "x"));
  auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::invalid);
}

TEST_F(embedder_sync, is_refused_when_no_vector_can_be_had) {
  start(options_of(test_model()));
  lead();
  settle();
  for (const auto& [text, kind] :
       {std::pair{"away", refusal_kind::overloaded}, {"impossible", refusal_kind::invalid}}) {
    write(putting_text("a", text));
    auto r = refused();
    ASSERT_TRUE(r) << text;
    EXPECT_EQ(r->kind, kind);
    EXPECT_TRUE(proposed().empty());
  }
}

TEST_F(embedder_sync, a_model_that_hangs_leaves_room_for_the_others) {
  const probe hanging{s};
  auto o = options_of(test_model());
  o.sync_writes_max = 2;
  auto far = test_model();
  far.alias = "far";
  o.write_workers = {{far, hanging.as<embed_worker_actor>()}};
  start(o);
  lead();
  settle();
  apply({{}, {}, raise_feature_level{levels::collection_models}});
  apply({{}, {}, collection_change{"far", {{.prefix = "far/", .model = far}}}});
  write(putting_text("far/1", "one"));
  write(putting_text("far/2", "two"));
  EXPECT_EQ(refused().value().kind, refusal_kind::overloaded);
  write(putting_text("a", "three"));
  EXPECT_EQ(proposed().size(), 1u);
}

TEST_F(embedder_sync, is_bounded_in_bytes_and_in_texts) {
  auto o = options_of(test_model());
  o.sync_bytes_max = 1'000;
  o.sync_texts_max = 2;
  start(o);
  lead();
  settle();
  write(putting_text("a", std::string(600, 'x')));
  EXPECT_EQ(refused()->kind, refusal_kind::overloaded);
  auto c = putting_text("a", "one");
  std::get<transaction>(c.body).success.emplace_back(storage::testing::put_of("b", "two", media_type::text));
  write(c);
  EXPECT_EQ(proposed().size(), 1u);
  std::get<transaction>(c.body).success.emplace_back(
      storage::testing::put_of("c", "three", media_type::text));
  write(c);
  EXPECT_EQ(refused()->kind, refusal_kind::invalid);
  write(putting_text("a", "fits again"));
  EXPECT_EQ(proposed().size(), 1u) << "what was answered no longer counts";
}

TEST_F(embedder_sync, what_is_no_transaction_is_refused) {
  start(options_of(test_model()));
  lead();
  settle();
  write({{}, {}, compact_history{revision_t{1}}});
  EXPECT_EQ(refused()->kind, refusal_kind::invalid);
  raft.tell(actor, embed_writes{{{7, 5'000, write_request{blob{"garbage"}, true}}}},
            sink.as<answer_sink_actor>());
  s.run();
  EXPECT_EQ(refused()->kind, refusal_kind::invalid);
}

} // namespace
} // namespace troupe::test::embedder_tests
