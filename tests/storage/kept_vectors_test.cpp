// Which writes keep the vector of a value, and reads that return it.

#include "storage/state/embedded_text.hpp"
#include "tests/seed.hpp"
#include "tests/storage/random_json.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::kept_vectors_tests {
namespace {

driver cluster_with(embedding_provider provider, feature_level level = levels::kept_vectors) {
  driver d;
  d.apply({{}, {}, raise_feature_level{level}});
  d.apply(setting(provider, "m", 2));
  return d;
}

void write(driver& d, std::vector<operation> operations) {
  ASSERT_EQ(d.apply(command_of({{}, std::move(operations), {}})).code, outcome::applied);
}

operation json(std::string key, std::string_view value) {
  return put_of(std::move(key), value, media_type::json);
}
operation patch(std::string_view changes) {
  return merge_patch_operation{"k", blob{changes}};
}
operation keeping(std::string_view value) {
  return put_operation{.key = "k", .value = blob{value}, .keep_vector = true};
}

blob vector_of(const driver& d, const std::string& key = "k") {
  return d.m.run(get_query{key, {}, true}).vectors.at(0).vectors;
}

/// Puts the value, and lets the embedder give it a vector.
void put_embedded(driver& d, std::string_view value) {
  write(d, {delete_operation{"k"}, json("k", value)});
  const model_id named{std::max(d.m.embedding().id.value, d.m.collections().version().value)};
  ASSERT_TRUE(d.put_embedding(embedded_as("k", d.m.revision().value, 1, named)));
}

TEST(kept_vectors, client_vectors_survive_patches_increments_and_puts_with_keep_vector) {
  auto d = cluster_with(embedding_provider::client);
  write(d, {json("k", R"({"stock":1})"), embedded_as("k", 0, 1)});
  for (const auto& change :
       {patch(R"({"stock":2,"name":"new"})"), keeping("7"), operation{increment_operation{"k", 1}}}) {
    write(d, {change});
    EXPECT_EQ(vector_of(d), vectors_of(1));
  }
  write(d, {json("k", "8")});
  EXPECT_EQ(vector_of(d), blob{});
}

TEST(kept_vectors, a_deleted_vector_does_not_come_back) {
  auto d = cluster_with(embedding_provider::client);
  write(d, {json("k", "{}"), embedded_as("k", 0, 1)});
  write(d, {delete_operation{"k"}, keeping("{}")});
  EXPECT_EQ(vector_of(d), blob{});
}

TEST(kept_vectors, a_new_vector_replaces_the_kept_one_unless_it_does_not_fit) {
  auto d = cluster_with(embedding_provider::client);
  write(d, {json("k", "{}"), embedded_as("k", 0, 1)});
  write(d, {patch(R"({"a":1})"), embedded_as("k", 0, 2)});
  EXPECT_EQ(vector_of(d), vectors_of(2));
  write(d, {patch(R"({"a":2})")});
  EXPECT_TRUE(d.put_embedding(embedded_as("k", d.m.revision().value, 3)));
  EXPECT_EQ(vector_of(d), vectors_of(3));
  write(d,
        {patch("{}"), put_embedding_operation{"k", {}, {}, embedding_outcome::embedded, vectors_of(4, 5)}});
  EXPECT_EQ(vector_of(d), vectors_of(3));
}

TEST(kept_vectors, below_their_level_every_write_drops_the_vector) {
  auto own = cluster_with(embedding_provider::client, levels::kept_vectors - 1);
  write(own, {json("k", "{}"), embedded_as("k", 0, 1)});
  write(own, {patch("{}")});
  EXPECT_EQ(vector_of(own), blob{});
  auto made = cluster_with(embedding_provider::http, levels::kept_vectors - 1);
  put_embedded(made, R"("text")");
  write(made, {json("k", R"("text")")});
  EXPECT_EQ(made.waiting(), std::vector<std::string>{"k"});
}

TEST(kept_vectors, a_model_vector_is_kept_if_a_write_leaves_the_strings_unchanged) {
  auto d = cluster_with(embedding_provider::http);
  const std::pair<operation, bool> cases[]{
      {json("k", R"({"name":"Käse","stock":1})"), true},
      {json("k", R"({ "stock": 2, "name": "K\u00e4se", "sold": true })"), true},
      {patch(R"({"stock":5})"), true},
      {patch(R"({"name":"Brot"})"), false},
      {patch(R"({"note":"ripe"})"), false},
      {put_of("k", R"({"name":"Käse","stock":1})", media_type::text), false},
      {json("k", R"({"name":"Käse")"), false},
  };
  for (const auto& [change, stays] : cases) {
    SCOPED_TRACE(d.m.revision().value);
    put_embedded(d, R"({"name":"Käse","stock":1})");
    write(d, {change});
    EXPECT_EQ(vector_of(d), stays ? vectors_of(1) : blob{});
    EXPECT_EQ(d.m.pending_vectors(), stays ? 0U : 1U);
  }
}

TEST(kept_vectors, a_json_patch_keeps_a_clients_vector_and_a_models_if_the_strings_stay) {
  const std::pair<std::string, bool> cases[]{
      {R"("op":"incr","path":"/stock","value":1)", true},
      {R"("op":"replace","path":"/stock","value":5)", true},
      {R"("op":"add","path":"/sizes","value":[1])", true},
      {R"("op":"replace","path":"/name","value":5)", false},
      {R"("op":"replace","path":"/stock","value":"none")", false},
      {R"("op":"replace","path":"","value":5)", false},
      {R"("op":"add","path":"/note","value":"ripe")", false},
  };
  for (const auto provider : {embedding_provider::client, embedding_provider::http}) {
    auto d = cluster_with(provider, levels::json_patch);
    for (const auto& [step, same_strings] : cases) {
      put_embedded(d, R"({"name":"Käse","stock":1})");
      write(d, {json_patch_operation{"k", blob{"[{" + step + "}]"}}});
      EXPECT_EQ(vector_of(d), same_strings || provider == embedding_provider::client ? vectors_of(1) : blob{})
          << step;
    }
  }
}

TEST(kept_vectors, a_patch_keeps_the_vector_exactly_if_a_comparison_of_both_values_would) {
  auto d = cluster_with(embedding_provider::http);
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < 5'000; ++round) {
    const auto before = random_json(random, 3);
    const auto changes = random_json(random, 2);
    put_embedded(d, before);
    write(d, {patch(changes)});
    const auto after = d.m.run(get_query{"k", {}}).items.at(0).value;
    ASSERT_EQ(!vector_of(d).empty(), same_embedded_text(before, after.view(), {}, d.m.level()))
        << before << " and " << changes;
  }
}

TEST(kept_vectors, only_the_embedded_fields_of_a_collection_count) {
  auto d = cluster_with(embedding_provider::builtin);
  collection_settings settings{"k"};
  settings.embedded_fields = {"title", "author.name"};
  ASSERT_EQ(d.apply({{}, {}, collection_change{"books", settings}}).code, outcome::applied);
  put_embedded(d, R"({"title":"Emma","author":{"name":"Austen"},"state":"new"})");
  write(d, {json("k", R"({"state":"used","author":{"born":"1775","name":"Austen"},"title":"Emma"})")});
  EXPECT_EQ(vector_of(d), vectors_of(1));
  write(d, {patch(R"({"author":{"name":"Brontë"}})")});
  EXPECT_EQ(vector_of(d), blob{});
}

TEST(kept_vectors, a_failed_value_is_tried_again_when_it_is_written_again) {
  auto d = cluster_with(embedding_provider::http);
  write(d, {json("k", R"("text")")});
  ASSERT_TRUE(d.put_embedding(noted_as("k", 1, embedding_outcome::failed)));
  write(d, {json("k", R"("text")")});
  EXPECT_EQ(d.m.pending_vectors(), 1U);
  EXPECT_EQ(d.m.failed_vectors(), 0U);
}

TEST(kept_vectors, a_transaction_compares_a_bounded_number_of_bytes) {
  auto d = cluster_with(embedding_provider::http);
  const auto padded = R"("text")" + std::string(limits::compared_text_bytes_max / 8, ' ');
  std::vector<operation> shortened;
  for (char key = 'a'; key < 'a' + 9; ++key) {
    write(d, {json({key}, padded)});
    ASSERT_TRUE(d.put_embedding(embedded_as({key}, d.m.revision().value, 1)));
    shortened.push_back(json({key}, R"("text")"));
  }
  write(d, shortened);
  EXPECT_EQ(d.waiting(), (std::vector<std::string>{"h", "i"}));
}

TEST(kept_vectors, a_snapshot_has_the_vectors_of_values_that_are_replaced_while_it_is_written) {
  auto d = cluster_with(embedding_provider::client);
  for (const auto* key : {"deleted", "k", "put"})
    write(d, {json(key, "{}"), embedded_as(key, 0, 1)});
  auto view = open_read_view(d.m, 0);
  write(d, {delete_operation{"deleted"}, json("put", "1"), patch(R"({"a":1})"), embedded_as("k", 0, 2)});
  auto later = open_read_view(d.m, 0);
  write(d, {delete_operation{"k"}});
  d.m.compact_some(100);
  const driver restored{restore(view->meta(), chunks_of(*view)).value()};
  for (const auto* key : {"deleted", "k", "put"})
    EXPECT_EQ(vector_of(restored, key), vectors_of(1)) << key;
  const driver restored_later{restore(later->meta(), chunks_of(*later)).value()};
  EXPECT_EQ(vector_of(restored_later), vectors_of(2));
  EXPECT_EQ(vector_of(restored_later, "put"), blob{});
}

TEST(kept_vectors, a_dropped_vector_retained_for_one_snapshot_is_not_in_a_later_one) {
  auto d = cluster_with(embedding_provider::client);
  write(d, {json("k", "{}"), embedded_as("k", 0, 1)});
  const auto earlier = open_read_view(d.m, 0);
  write(d, {patch("{}"), json("k", "1")});
  auto later = open_read_view(d.m, 0);
  const driver restored{restore(later->meta(), chunks_of(*later)).value()};
  EXPECT_EQ(vector_of(restored), blob{});
}

TEST(kept_vectors, a_read_at_an_old_revision_distinguishes_a_replaced_vector_from_none) {
  auto d = cluster_with(embedding_provider::client);
  write(d, {json("k", "{}"), embedded_as("k", 0, 1), json("none", "{}"), json("put", "{}"),
            embedded_as("put", 0, 2)});
  write(d, {patch("{}"), json("put", "{}"), embedded_as("put", 0, 3)});
  range_query all;
  all.at = revision_t{1};
  all.vectors = true;
  EXPECT_EQ(d.m.run(all).vectors,
            (std::vector<item_vectors>{{vectors_of(1), false, true}, {}, {{}, true, false}}));
}

TEST(kept_vectors, vectors_count_towards_the_size_of_a_page) {
  auto d = cluster_with(embedding_provider::client);
  for (const auto* key : {"a", "b", "c"})
    write(d, {json(key, "1"), embedded_as(key, 0, 1)});
  range_query page;
  page.vectors = true;
  page.bytes_max = static_cast<std::uint32_t>(2 * (2 + vectors_of(1).size()));
  EXPECT_EQ(d.keys(page), (std::vector<std::string>{"a", "b"}));
  EXPECT_TRUE(d.m.run(page).more);
  page.bytes_max = 1;
  EXPECT_EQ(d.keys(page), std::vector<std::string>{"a"});
}

} // namespace
} // namespace troupe::storage::testing::kept_vectors_tests
