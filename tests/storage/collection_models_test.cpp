// Collections with a model of their own.

#include "storage/snapshots/state_hash.hpp"
#include "tests/rounds.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::collection_models_tests {
namespace {

embedding_model endpoint(std::string name, std::uint32_t dimension = 2) {
  return {
      .provider = embedding_provider::http, .name = std::move(name), .dimension = dimension, .alias = "far"};
}

struct cluster : driver {
  cluster() { apply({{}, {}, raise_feature_level{levels::collection_models}}); }

  outcome change(const std::string& name, std::optional<embedding_model> model, bool confirms = false) {
    return apply({{},
                  {},
                  collection_change{name, {{.prefix = name + "/", .model = std::move(model)}}, confirms}})
        .code;
  }
  /// Returns the command with which the client or the embedder would now store a vector for the key.
  command embedding(const std::string& key, float x = 1) const {
    const auto& model = m.collections().model_of(key, m.embedding().model);
    const auto id = model.nodes_make_vectors() ? embedded_by(m.embedding().id, m.collections()) : model_id{};
    return putting({key, m.current(key).mod_revision, id, embedding_outcome::embedded,
                    vectors_of(x, std::max(model.dimension, 1U))});
  }
  void put(const std::string& key) {
    apply(putting(key, "v"));
    apply(embedding(key));
  }
};

TEST(collection_models, a_change_that_would_drop_client_vectors_needs_confirmation) {
  cluster d;
  d.change("a", client_vectors(5));
  EXPECT_EQ(d.change("a", client_vectors(3)), outcome::applied) << "it has no keys";
  d.put("a/1");
  for (const auto& other : {client_vectors(2), endpoint("m", 3), embedding_model{}})
    EXPECT_EQ(d.change("a", other), outcome::drops_vectors);
  EXPECT_EQ(d.apply({{}, {}, collection_change{"a", std::nullopt}}).code, outcome::drops_vectors);
  EXPECT_EQ(d.apply({{}, {}, collection_change{"a", {{"a/2"}}}}).code, outcome::drops_vectors);
  EXPECT_EQ(d.apply({{}, {}, collection_change{"a", {{"a", false}}}}).code, outcome::applied);
  EXPECT_EQ(d.change("a", client_vectors(3, vector_metric::l2)), outcome::applied);
  d.apply(setting(embedding_provider::http, "m", 2));
  d.apply({{}, {}, retry_embeddings{}});
  EXPECT_EQ(d.embedding_of("a/1").value().vectors, vectors_of(1, 3));
  EXPECT_EQ(d.m.pending_vectors(), 0U);
  auto backup = *open_read_view(d.m, 0);
  EXPECT_EQ(d.change("a", embedding_model{}, true), outcome::applied);
  EXPECT_EQ(backup.next_items().at(0).embedding.value().vectors, vectors_of(1, 3));
  EXPECT_FALSE(d.embedding_of("a/1"));
  EXPECT_EQ(d.waiting(), std::vector<std::string>{"a/1"});
}

TEST(collection_models, a_new_collection_takes_over_client_vectors_of_its_dimension) {
  cluster d;
  d.apply(setting(embedding_provider::client, "m", 2));
  d.put("a/1");
  EXPECT_EQ(d.change("a", client_vectors(3)), outcome::drops_vectors);
  EXPECT_EQ(d.change("a", client_vectors(2)), outcome::applied);
  d.apply(setting(embedding_provider::builtin, "m", 4));
  EXPECT_TRUE(d.embedding_of("a/1"));
}

TEST(collection_models, only_the_leader_changes_a_named_model_and_only_its_values_wait) {
  cluster d;
  d.apply(setting(embedding_provider::http, "m", 2));
  EXPECT_EQ(d.change("a", named_model("far")), outcome::model_unknown);
  d.change("a", endpoint("one"));
  d.put("a/1");
  d.put("other");
  EXPECT_EQ(d.change("a", named_model("far")), outcome::applied);
  EXPECT_EQ(d.change("a", endpoint("two")), outcome::applied);
  EXPECT_EQ(d.m.pending_vectors(), 0U);
  const auto late = d.embedding("a/1");
  d.apply({{}, {}, set_embedding{endpoint("two")}});
  d.apply(late);
  EXPECT_EQ(d.m.pending_after({}, {}, SIZE_MAX, "far").at(0).key, "a/1");
  EXPECT_TRUE(d.waiting().empty());
  EXPECT_EQ(d.m.changes_after({}, 0).by_model, (vector_revisions{{"far", {}}}));
}

command random_command(const cluster& d, std::mt19937_64& random) {
  const auto one_of = [&]<class T>(std::initializer_list<T> all) {
    return all.begin()[random() % all.size()];
  };
  const std::string key = one_of({"a/1", "a/2", "ab", "b/1"});
  const auto dimension = one_of({2U, 3U});
  collection_settings settings{one_of({"a", "a/", "a/1", "b/"}), random() % 8 != 0};
  if (random() % 4 != 0)
    settings.model =
        one_of({client_vectors(dimension), client_vectors(2), endpoint("one"), embedding_model{}});
  switch (random() % 16) {
  case 0:
    return setting(one_of({embedding_provider::client, embedding_provider::http}), one_of({"m", "n"}),
                   dimension);
  case 1: return {{}, {}, set_embedding{endpoint("one", dimension)}};
  case 2: return {{}, {}, collection_change{one_of({"x", "y"}), std::nullopt, random() % 2 == 0}};
  case 3:
  case 4:
  case 5: return {{}, {}, collection_change{one_of({"x", "y"}), settings, random() % 2 == 0}};
  case 6: return deleting(key);
  case 7:
  case 8:
    return command_of(
        {{},
         {put_operation{.key = key, .value = blob{one_of({"v", "w"})}, .keep_vector = random() % 2 == 0}},
         {}});
  default: return d.embedding(key, one_of({1.F, 2.F, 3.F}));
  }
}

TEST(collection_models, a_snapshot_made_during_changes_leads_to_the_same_results_and_state) {
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < rounds(1'000); ++round) {
    cluster d;
    std::vector<read_view> views; // an older one keeps vectors that the newest must not show
    std::vector<std::pair<entry, command_result>> later;
    for (const int steps : {25, 10, 10}) {
      views.push_back(*open_read_view(d.m, 0));
      later.clear();
      for (int i = 0; i < steps; ++i) {
        const auto e = d.next(entry_kind::command, encode_command(random_command(d, random)));
        later.emplace_back(e, d.m.apply(e));
      }
    }
    auto copy = restore(views.back().meta(), chunks_of(views.back()));
    views.clear();
    ASSERT_TRUE(copy) << copy.error().detail;
    for (const auto& [e, answer] : later)
      ASSERT_EQ(copy->apply(e), answer) << "round " << round;
    ASSERT_EQ(digest_of(*copy), digest_of(d.m)) << "round " << round;
    ASSERT_EQ(copy->pending_vectors(), d.m.pending_vectors()) << "round " << round;
  }
}

} // namespace
} // namespace troupe::storage::testing::collection_models_tests
