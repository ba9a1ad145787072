// Collections in the replicated state, and what they do to embeddings.

#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::collections_tests {
namespace {

using names = std::vector<std::string>;

driver embedding_cluster(embedding_provider provider = embedding_provider::http) {
  driver d;
  d.apply({{}, {}, raise_feature_level{levels::collections}});
  d.apply(setting(provider, "m@1", 2));
  return d;
}

command changing(std::string name, std::optional<collection_settings> settings) {
  return {{}, {}, collection_change{std::move(name), std::move(settings)}};
}

model_id current_settings(const driver& d) {
  return model_id{std::max(d.m.embedding().id.value, d.m.collections().version().value)};
}

TEST(collections, need_their_feature_level_and_so_does_their_permission) {
  EXPECT_EQ(level_needed(encode_command(changing("a", std::nullopt)).view()), levels::collections);
  access_role role{"r", {}, {}, {permission::users}};
  EXPECT_EQ(level_needed(encode_command({{}, {}, access_change{role}}).view()), levels::access_control);
  role.cluster = {permission::collections};
  EXPECT_EQ(level_needed(encode_command({{}, {}, access_change{role}}).view()), levels::collections);
}

TEST(collections, prefixes_do_not_overlap) {
  auto d = embedding_cluster();
  EXPECT_EQ(d.apply(changing("shop", {{"shop/"}})).code, outcome::applied);
  for (const auto* prefix : {"", "shop", "shop/", "shop/shoes/"})
    EXPECT_EQ(d.apply(changing("other", {{prefix}})).code, outcome::collections_overlap) << prefix;
  EXPECT_EQ(d.apply(changing("other", {{"shops/"}})).code, outcome::applied);
  EXPECT_EQ(d.apply(changing("shop", {{"shop"}})).code, outcome::collections_overlap);
  EXPECT_EQ(d.m.collections().of_key("shop/1")->name, "shop");
  EXPECT_EQ(d.apply(changing("shop", {{"shop/shoes/"}})).code, outcome::applied);
  EXPECT_EQ(d.m.collections().of_key("shop/1"), nullptr);
  EXPECT_EQ(d.apply(changing("shop", std::nullopt)).code, outcome::applied);
  EXPECT_EQ(d.apply(changing("shop", std::nullopt)).code, outcome::collection_unknown);
}

TEST(collections, the_number_of_collections_is_limited_and_all_survive_a_snapshot) {
  auto d = embedding_cluster();
  for (std::size_t i = 0; i < limits::collections_max; ++i)
    ASSERT_EQ(d.apply(changing("t" + std::to_string(i), {{std::to_string(i) + "/"}})).code, outcome::applied);
  EXPECT_EQ(d.apply(changing("more", {{"more/"}})).code, outcome::collections_full);
  const collection_settings all{"7/", true, {"a^2"}, true, {"b"}, "german", {"x, y"}, sort_key{"c", true}};
  EXPECT_EQ(d.apply(changing("t7", all)).code, outcome::applied);
  const auto copy = copy_of(d.m);
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(copy->collections().named("t7")->settings, all);
  EXPECT_EQ(digest_of(*copy), digest_of(d.m));
}

TEST(collections, places_and_rules_need_their_level_and_survive_a_snapshot) {
  collection_settings all{
      .prefix = "a/", .geo = {"at"}, .html = {"body"}, .infix = {"sku"}, .boosts = {"n^2"}};
  all.rules = {{"lamp", true, {"a/1"}, {"a/\xFF"}}};
  all.collation = "de";
  const auto encoded = encode_command(changing("a", all));
  EXPECT_EQ(level_needed(encoded.view()), levels::places);
  EXPECT_EQ(decode_command(encoded.view()).value(), changing("a", all));
  auto d = embedding_cluster();
  d.apply(changing("earlier", {{"b/"}}));
  d.apply({{}, {}, raise_feature_level{levels::places}});
  ASSERT_EQ(d.apply(changing("a", all)).code, outcome::applied);
  const auto copy = copy_of(d.m);
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(copy->collections().named("a")->settings, all);
  EXPECT_EQ(digest_of(*copy), digest_of(d.m));
}

TEST(collections, only_html_in_embedded_fields_drops_the_vectors) {
  auto d = embedding_cluster();
  d.apply({{}, {}, raise_feature_level{levels::places}});
  d.apply(changing("a", {{.prefix = "a/", .embedded_fields = {"title"}}}));
  d.apply(putting("a/1", "v"));
  ASSERT_TRUE(d.put_embedding(embedded_as("a/1", 1, 1, current_settings(d))));
  d.apply(changing("a", {{.prefix = "a/", .embedded_fields = {"title"}, .html = {"body"}}}));
  EXPECT_TRUE(d.embedding_of("a/1"));
  d.apply(changing("a", {{.prefix = "a/", .embedded_fields = {"title"}, .html = {"title"}}}));
  EXPECT_EQ(d.waiting(), names{"a/1"});
}

TEST(collections, html_text_drops_the_vectors_and_survives_a_snapshot) {
  const collection_settings pages{.prefix = "a/", .html_text = true};
  const auto encoded = encode_command(changing("a", pages));
  EXPECT_EQ(level_needed(encoded.view()), levels::html_text);
  EXPECT_EQ(decode_command(encoded.view()).value(), changing("a", pages));
  auto d = embedding_cluster();
  d.apply({{}, {}, raise_feature_level{levels::html_text}});
  d.apply(putting("a/1", "v"));
  for (const auto& settings : {pages, collection_settings{"a/"}, pages}) {
    ASSERT_TRUE(d.put_embedding(embedded_as("a/1", 1, 1, current_settings(d))));
    d.apply(changing("a", settings));
    EXPECT_EQ(d.waiting(), names{"a/1"});
  }
  const auto copy = copy_of(d.m);
  ASSERT_TRUE(copy) << copy.error().detail;
  EXPECT_EQ(copy->collections().named("a")->settings, pages);
}

TEST(collections, values_without_an_index_never_wait_for_the_embedder) {
  auto d = embedding_cluster();
  d.apply(putting("secret/old", "v"));
  d.apply(putting("open", "v"));
  d.apply(changing("secret", {{"secret/", false}}));
  d.apply(putting("secret/new", "v"));
  EXPECT_FALSE(d.put_embedding(embedded_as("secret/new", 3, 1, current_settings(d))));
  d.apply({{}, {}, retry_embeddings{}});
  d.apply(setting(embedding_provider::http, "m@2", 2));
  EXPECT_EQ(d.waiting(), names{"open"});
  EXPECT_EQ(copy_of(d.m)->pending_vectors(), 1u);
  d.apply(changing("secret", std::nullopt));
  EXPECT_EQ(d.waiting(), (names{"secret/old", "open", "secret/new"}));
}

TEST(collections, changing_the_embedded_fields_drops_the_vectors_and_refuses_outdated_ones) {
  auto d = embedding_cluster();
  d.apply(putting("a/1", "v"));
  d.apply(putting("b/1", "v"));
  const auto before = current_settings(d);
  d.put_embedding(embedded_as("a/1", 1, 1));
  d.apply(changing("a", {{.prefix = "a/", .language = "german"}}));
  EXPECT_TRUE(d.embedding_of("a/1"));
  d.apply(changing("a", {{.prefix = "a/", .embedded_fields = {"title"}}}));
  EXPECT_EQ(d.waiting(), (names{"a/1", "b/1"}));
  EXPECT_FALSE(d.put_embedding(embedded_as("a/1", 1, 1, before)));
  EXPECT_TRUE(d.put_embedding(embedded_as("b/1", 2, 1, before)));
  EXPECT_TRUE(d.put_embedding(embedded_as("a/1", 1, 2, current_settings(d))));
}

TEST(collections, client_vectors_are_kept_when_indexing_is_disabled) {
  auto d = embedding_cluster(embedding_provider::client);
  d.apply(putting("a/1", "v"));
  d.put_embedding(embedded_as("a/1", 1, 1));
  d.apply(changing("a", {{"a/", false}}));
  EXPECT_TRUE(d.embedding_of("a/1"));
}

/// A snapshot may contain embeddings that were stored after it began.
TEST(collections, a_node_that_restores_a_snapshot_made_during_changes_reaches_the_same_state) {
  std::mt19937_64 random{test_seed()};
  const names prefixes{"a", "a/", "a/1", "b/"};
  const names all_keys{"a/1", "a/2", "ab", "b/1", "c"};
  for (int round = 0; round < 200; ++round) {
    auto d = embedding_cluster();
    std::vector<entry> later;
    const auto step = [&] {
      const auto& key = all_keys[random() % all_keys.size()];
      auto c = putting(key, "v");
      if (const auto found = d.m.run(get_query{key, {}}).items; !found.empty() && random() % 3 != 0)
        c = putting(embedded_as(key, found[0].mod_revision.value, static_cast<float>(1 + random() % 9),
                                current_settings(d)));
      if (random() % 4 == 0) {
        collection_settings settings{prefixes[random() % prefixes.size()], random() % 4 != 0};
        if (random() % 2 == 0) settings.embedded_fields = {"title"};
        c = changing(random() % 2 == 0 ? "x" : "y",
                     random() % 3 == 0 ? std::nullopt : std::optional{settings});
      }
      d.m.apply(later.emplace_back(d.next(entry_kind::command, encode_command(c))));
    };
    for (int i = 0; i < 30; ++i)
      step();
    auto view = *open_read_view(d.m, 0);
    later.clear();
    for (int i = 0; i < 10; ++i)
      step();
    auto copy = restore(view.meta(), chunks_of(view));
    ASSERT_TRUE(copy) << copy.error().detail;
    for (const auto& e : later)
      copy->apply(e);
    ASSERT_EQ(digest_of(*copy), digest_of(d.m)) << "round " << round;
    ASSERT_EQ(copy->pending_vectors(), d.m.pending_vectors()) << "round " << round;
  }
}

TEST(collections, a_scan_returns_the_values_of_a_prefix_in_parts) {
  driver d;
  for (const auto* key : {"a", "b/", "b/1", "b/2", "c"})
    d.apply(putting(key, "v"));
  names found;
  for (std::optional<std::string> from = "b/"; from;) {
    auto part = d.m.scan({*from, "b0"}, 1);
    found.push_back(part.items.at(0).key);
    from = part.next;
  }
  EXPECT_EQ(found, (names{"b/", "b/1", "b/2"}));
}

} // namespace
} // namespace troupe::storage::testing::collections_tests
