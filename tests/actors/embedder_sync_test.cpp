// Writes whose values are embedded before they are proposed.

#include "command/vectors.hpp"
#include "tests/actors/embedder_fixture.hpp"

namespace troupe::test::embedder_tests {
namespace {

class embedder_sync : public embedder_test {
protected:
  void write(const command& c, std::uint64_t id = 7) {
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

TEST_F(embedder_sync, a_write_is_proposed_together_with_its_vector) {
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

TEST_F(embedder_sync, only_the_final_value_of_a_key_in_a_transaction_is_embedded) {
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

TEST_F(embedder_sync, a_write_with_a_merge_patch_is_refused) {
  start(options_of(test_model()));
  write({{}, {}, transaction{{}, {transaction{{}, {}, {merge_patch_operation{"a", blob{"{}"}}}}}, {}}});
  const auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::invalid);
  EXPECT_NE(r->detail.find("vectors=wait"), std::string::npos);
}

TEST_F(embedder_sync, a_write_is_refused_while_the_cluster_has_another_model) {
  start(options_of(test_model()));
  write(putting_text("a", "x"));
  auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::overloaded);
}

TEST_F(embedder_sync, a_write_is_refused_without_a_model) {
  start(options_of({}), false);
  write(putting_text("a", "x"));
  auto r = refused();
  ASSERT_TRUE(r);
  EXPECT_EQ(r->kind, refusal_kind::invalid);
}

TEST_F(embedder_sync, a_write_is_refused_if_the_model_fails_to_embed_its_value) {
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

TEST_F(embedder_sync, a_hanging_model_does_not_block_writes_for_other_models) {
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

TEST_F(embedder_sync, writes_beyond_the_limits_of_bytes_and_texts_are_refused) {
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

TEST_F(embedder_sync, a_command_that_is_not_a_transaction_is_refused) {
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
