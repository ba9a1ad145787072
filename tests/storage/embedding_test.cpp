// The embedding model, stored embeddings, and the values that wait for them.

#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::embedding_tests {
namespace {

using names = std::vector<std::string>;

driver with_model(embedding_provider provider) {
  driver d;
  d.apply(setting(provider, "m@1", 2));
  return d;
}

stored_embedding stored(std::uint64_t mod_revision, float x) {
  return {revision_t{mod_revision}, embedding_outcome::embedded, vectors_of(x)};
}
stored_embedding stored(std::uint64_t mod_revision, embedding_outcome outcome) {
  return {revision_t{mod_revision}, outcome, {}};
}

TEST(embedding, without_a_model_nothing_waits_and_nothing_is_kept) {
  driver d;
  d.apply(putting("k", "v"));
  EXPECT_EQ(d.m.embedding(), embedding_state{});
  EXPECT_EQ(d.m.pending_vectors(), 0u);
  EXPECT_EQ(d.m.vector_revision().value, 1u);
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 1, 1)));
  EXPECT_FALSE(d.put_embedding(noted_as("k", 1, embedding_outcome::skipped)));
  EXPECT_EQ(d.embedding_of("k"), std::nullopt);
  // Setting no model when there is none changes nothing.
  d.apply(setting(embedding_provider::none, "", 0));
  EXPECT_EQ(d.m.embedding().id.value, 0u);
}

TEST(embedding, values_wait_until_they_have_an_embedding) {
  driver d;
  d.apply(putting("z", "before the model"));
  d.apply(putting("y", "before the model"));
  EXPECT_EQ(d.apply(setting(embedding_provider::builtin, "m@1", 2)).code, outcome::applied);
  EXPECT_EQ(d.m.embedding().id.value, 3u);
  EXPECT_EQ(d.waiting(), (names{"z", "y"}));
  EXPECT_EQ(d.m.vector_revision().value, 0u);
  d.apply(command_of({{}, {put_of("b", "1"), put_of("a", "\xff", media_type::bytes)}, {}}));
  d.apply(putting("z", "again"));
  EXPECT_EQ(d.waiting(), (names{"y", "a", "b", "z"}));
  EXPECT_EQ(d.m.vector_revision().value, 1u);
  EXPECT_TRUE(d.put_embedding(embedded_as("y", 2, 1)));
  EXPECT_EQ(d.m.vector_revision().value, 2u);
  EXPECT_TRUE(d.put_embedding(noted_as("a", 3, embedding_outcome::skipped)));
  EXPECT_EQ(d.waiting(), (names{"b", "z"}));
  d.apply(deleting("b"));
  EXPECT_EQ(d.m.vector_revision().value, 3u);
  EXPECT_TRUE(d.put_embedding(noted_as("z", 4, embedding_outcome::failed)));
  EXPECT_EQ(d.m.pending_vectors(), 0u);
  EXPECT_EQ(d.m.vector_revision(), d.m.revision());
  EXPECT_EQ(d.embedding_of("y"), stored(2, 1));
  EXPECT_EQ(d.embedding_of("a"), stored(3, embedding_outcome::skipped));
  EXPECT_EQ(d.embedding_of("z"), stored(4, embedding_outcome::failed));
}

TEST(embedding, a_retry_makes_values_without_vectors_wait_again) {
  auto d = with_model(embedding_provider::http);
  for (auto key : {"embedded", "failed", "skipped"})
    d.apply(putting(key, "v"));
  d.put_embedding(embedded_as("embedded", 1, 1));
  const auto bytes = d.m.logical_bytes();
  d.put_embedding(noted_as("failed", 2, embedding_outcome::failed));
  d.put_embedding(noted_as("skipped", 3, embedding_outcome::skipped));
  EXPECT_EQ(d.m.failed_vectors(), 1u);
  EXPECT_EQ(d.apply({{}, {}, retry_embeddings{}}).code, outcome::applied);
  EXPECT_EQ(d.m.failed_vectors(), 0u);
  EXPECT_EQ(d.waiting(), (names{"failed", "skipped"}));
  EXPECT_EQ(d.m.vector_revision().value, 1u);
  EXPECT_EQ(d.embedding_of("embedded"), stored(1, 1));
  EXPECT_EQ(d.m.logical_bytes(), bytes);
}

TEST(embedding, prefixes_and_passage_size_make_another_model_and_survive_a_snapshot) {
  driver d;
  d.apply({{}, {}, raise_feature_level{9}});
  embedding_model model{embedding_provider::http, "m@1", 2, vector_metric::cosine};
  d.apply({{}, {}, set_embedding{model}});
  d.apply(putting("k", "v"));
  d.put_embedding(embedded_as("k", 1, 1));
  model.passage_bytes = 500;
  model.query_prefix = "query: ";
  model.document_prefix = "passage: ";
  d.apply({{}, {}, set_embedding{model}});
  EXPECT_EQ(d.waiting(), names{"k"});
  const auto copy = copy_of(d.m);
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(copy->embedding().model, model);
}

TEST(embedding, waiting_values_are_returned_in_pages) {
  auto d = with_model(embedding_provider::http);
  for (auto key : {"c", "b", "a"})
    d.apply(putting(key, std::string(100, 'v')));
  auto first = d.m.pending_after({}, {}, 1);
  ASSERT_EQ(first.size(), 1u);
  EXPECT_EQ(first[0], (key_value{"c", blob{std::string(100, 'v')}, media_type::bytes, revision_t{1},
                                 revision_t{1}, 1}));
  auto rest = d.m.pending_after(first[0].mod_revision, first[0].key, 400);
  ASSERT_EQ(rest.size(), 2u);
  EXPECT_EQ(rest[1].key, "a");
  EXPECT_TRUE(d.m.pending_after(rest[1].mod_revision, rest[1].key, 400).empty());
}

TEST(embedding, embeddings_take_no_revision_and_change_no_version) {
  auto d = with_model(embedding_provider::builtin);
  d.apply(putting("k", "v"));
  auto before = d.m.run(get_query{"k", {}});
  auto r = d.apply(putting(embedded_as("k", 1, 1)));
  EXPECT_EQ(r.code, outcome::applied);
  EXPECT_EQ(r.revision.value, 1u);
  EXPECT_EQ(d.m.run(get_query{"k", {}}), before);
}

TEST(embedding, only_the_newest_value_and_the_current_model_are_accepted) {
  auto d = with_model(embedding_provider::builtin);
  d.apply(putting("k", "1"));
  d.apply(putting("k", "2"));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 1, 1)));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 3, 1)));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 0, 1))); // refused: this transaction does not write the value
  EXPECT_FALSE(d.put_embedding(embedded_as("absent", 2, 1)));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 2, 1, model_id{2})));
  EXPECT_EQ(d.waiting(), names{"k"});
  EXPECT_TRUE(d.put_embedding(embedded_as("k", 2, 1, model_id{1})));
  d.apply(putting("k", "3"));
  EXPECT_EQ(d.embedding_of("k"), std::nullopt);
  EXPECT_EQ(d.waiting(), names{"k"});
  d.put_embedding(embedded_as("k", 3, 1));
  d.apply(deleting("k"));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 3, 1)));
  EXPECT_FALSE(d.put_embedding(embedded_as("k", 4, 1)));
  EXPECT_EQ(d.m.pending_vectors(), 0u);
}

TEST(embedding, a_transaction_can_contain_vectors_for_its_own_values) {
  auto d = with_model(embedding_provider::client);
  auto r = d.apply(command_of({{}, {put_of("k", "v"), embedded_as("k", 0, 1)}, {}}));
  EXPECT_EQ(r.results, (std::vector<operation_result>{put_result{true}, put_embedding_result{true}}));
  EXPECT_EQ(r.revision.value, 1u);
  EXPECT_EQ(d.embedding_of("k"), stored(1, 1));
  // Vectors do not apply to a value that replaces theirs later in the same transaction.
  d.apply(command_of({{}, {put_of("k", "v"), embedded_as("k", 0, 2), put_of("k", "w")}, {}}));
  EXPECT_EQ(d.embedding_of("k"), std::nullopt);
  r = d.apply(command_of(
      {{}, {embedded_as("k", 0, 3), put_of("k", "v"), delete_operation{"k"}, embedded_as("k", 0, 3)}, {}}));
  EXPECT_EQ(r.results[0], operation_result{put_embedding_result{false}});
  EXPECT_EQ(r.results[3], operation_result{put_embedding_result{false}});
  // With a client model no value waits: clients provide vectors or leave them out.
  d.apply(putting("other", "v"));
  EXPECT_EQ(d.m.pending_vectors(), 0u);
  EXPECT_EQ(d.m.vector_revision(), d.m.revision());
}

TEST(embedding, a_stored_embedding_only_improves) {
  auto d = with_model(embedding_provider::builtin);
  d.apply(putting("k", "v"));
  // An embedding for the newest value is accepted even if it changes nothing: a restored node may already
  // have it.
  EXPECT_TRUE(d.put_embedding(noted_as("k", 1, embedding_outcome::failed)));
  EXPECT_TRUE(d.put_embedding(noted_as("k", 1, embedding_outcome::skipped)));
  EXPECT_EQ(d.embedding_of("k"), stored(1, embedding_outcome::failed));
  EXPECT_TRUE(d.put_embedding(embedded_as("k", 1, 1)));
  EXPECT_TRUE(d.put_embedding(embedded_as("k", 1, 2)));
  EXPECT_TRUE(d.put_embedding(noted_as("k", 1, embedding_outcome::failed)));
  EXPECT_EQ(d.embedding_of("k"), stored(1, 1));
}

TEST(embedding, vectors_of_another_dimension_are_stored_as_failed) {
  auto d = with_model(embedding_provider::builtin);
  d.apply(putting("k", "v"));
  auto wrong = embedded_as("k", 1, 1);
  wrong.vectors = vectors_of(1, 3);
  EXPECT_FALSE(d.put_embedding(wrong));
  EXPECT_EQ(d.embedding_of("k"), stored(1, embedding_outcome::failed));
  EXPECT_EQ(d.m.pending_vectors(), 0u);
  EXPECT_TRUE(d.put_embedding(embedded_as("k", 1, 1)));
  EXPECT_EQ(d.embedding_of("k"), stored(1, 1));
}

TEST(embedding, another_model_removes_all_embeddings) {
  auto d = with_model(embedding_provider::builtin);
  d.apply(putting("a", "v"));
  d.apply(putting("gone", "v"));
  d.apply(deleting("gone"));
  d.put_embedding(embedded_as("a", 1, 1));
  auto digest = digest_of(d.m);
  d.apply(setting(embedding_provider::builtin, "m@1", 2));
  EXPECT_EQ(d.m.embedding().id.value, 1u);
  EXPECT_EQ(d.embedding_of("a"), stored(1, 1));
  EXPECT_EQ(d.m.vector_revision().value, 3u);
  d.apply(setting(embedding_provider::builtin, "m@2", 2));
  EXPECT_EQ(d.m.embedding().id, model_id{d.m.applied().value});
  EXPECT_EQ(d.embedding_of("a"), std::nullopt);
  EXPECT_EQ(d.waiting(), names{"a"});
  EXPECT_EQ(d.m.vector_revision().value, 0u);
  EXPECT_NE(digest_of(d.m), digest);
  d.apply(setting(embedding_provider::client, "m@2", 2));
  EXPECT_EQ(d.m.pending_vectors(), 0u);
  d.put_embedding(embedded_as("a", 1, 2));
  d.apply(setting(embedding_provider::none, "", 0));
  EXPECT_EQ(d.embedding_of("a"), std::nullopt);
  EXPECT_NE(d.m.embedding().id.value, 0u);
}

TEST(embedding, bytes_of_vectors_count_until_they_are_freed) {
  auto d = with_model(embedding_provider::client);
  d.apply(putting("a", "v"));
  d.apply(putting("b", "v"));
  auto without = d.m.logical_bytes();
  d.put_embedding(embedded_as("a", 1, 1));
  d.put_embedding(noted_as("b", 2, embedding_outcome::failed));
  EXPECT_EQ(d.m.logical_bytes(), without + 64 + vectors_of(1).size() + 64);
  d.put_embedding(embedded_as("b", 2, 1));
  EXPECT_EQ(d.m.logical_bytes(), without + 2 * (64 + vectors_of(1).size()));
  d.apply(setting(embedding_provider::none, "", 0));
  EXPECT_TRUE(d.m.compact_some(1));
  EXPECT_FALSE(d.m.compact_some(10));
  EXPECT_EQ(d.m.logical_bytes(), without);
}

TEST(embedding, digests_and_copies_include_vectors) {
  driver a = with_model(embedding_provider::builtin), b = with_model(embedding_provider::builtin);
  for (auto* d : {&a, &b})
    for (auto key : {"x", "y", "z"})
      d->apply(putting(key, "v"));
  EXPECT_EQ(digest_of(a.m), digest_of(b.m));
  a.put_embedding(embedded_as("y", 2, 1));
  b.put_embedding(embedded_as("y", 2, 2));
  EXPECT_NE(digest_of(a.m), digest_of(b.m));
  auto copy = copy_of(a.m, 30);
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(digest_of(*copy), digest_of(a.m));
  driver c{std::move(*copy)};
  EXPECT_EQ(c.m.embedding(), a.m.embedding());
  EXPECT_EQ(c.embedding_of("y"), stored(2, 1));
  EXPECT_EQ(c.waiting(), (names{"x", "z"}));
  EXPECT_EQ(c.m.logical_bytes(), a.m.logical_bytes());
}

TEST(embedding, a_read_view_has_its_own_values_with_the_newest_vectors) {
  auto d = with_model(embedding_provider::builtin);
  for (auto key : {"deleted", "kept", "written"})
    d.apply(putting(key, "old"));
  auto p = *open_read_view(d.m, 0);
  EXPECT_EQ(p.embedding(), d.m.embedding());
  d.put_embedding(embedded_as("kept", 2, 1));
  d.put_embedding(embedded_as("written", 3, 1));
  d.apply(putting("written", "new"));
  d.put_embedding(embedded_as("written", 4, 2));
  d.apply(deleting("deleted"));
  d.apply(putting("later", "new"));
  std::vector<key_change> items;
  while (!p.items_done())
    for (auto& item : p.next_items(1))
      items.push_back(item);
  ASSERT_EQ(items.size(), 3u);
  EXPECT_EQ(items[0], (key_change{"deleted", true, blob{"old"}, media_type::bytes, revision_t{1}, {}}));
  EXPECT_EQ(items[1],
            (key_change{"kept", true, blob{"old"}, media_type::bytes, revision_t{2}, stored(2, 1)}));
  EXPECT_EQ(items[2], (key_change{"written", true, blob{"old"}, media_type::bytes, revision_t{3}, {}}));
  EXPECT_FALSE(p.done());
  // A read view never returns vectors of a model set after it was opened.
  auto q = *open_read_view(d.m, 0);
  auto former = q.embedding();
  d.apply(setting(embedding_provider::client, "m@2", 2));
  d.put_embedding(embedded_as("kept", 2, 3));
  EXPECT_EQ(q.embedding(), former);
  while (!q.items_done())
    for (auto& item : q.next_items())
      EXPECT_EQ(item.embedding, std::nullopt);
}

} // namespace
} // namespace troupe::storage::testing::embedding_tests
