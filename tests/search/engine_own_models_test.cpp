// Collections with models of their own.

#include "catalog_support.hpp"
#include "tests/support/fault_file.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_own_models_tests {
namespace {

using namespace testing;

const key_ranges all_keys{{""}};

struct own_models : Test, model_store {
  own_models() {
    set_model("p", client_vectors(3));
    put("p/1", R"({"t":"cat"})", {1, 0, 0});
    put("text", R"({"t":"dog"})", {1, 0});
  }
  const search_request by_three = semantic_ask_of({1, 0, 0});
};

TEST_F(own_models, a_search_uses_the_model_whose_dimension_fits_its_vector) {
  EXPECT_THAT(keys_of(answer(by_three)), ElementsAre("p/1"));
  EXPECT_THAT(answer(by_three).warnings, ElementsAre(HasSubstr("outside of collections")));
  EXPECT_EQ(*model_for(index, hybrid_ask_of("cat", {}), nullptr).model, model_of_nodes);
  auto both = hybrid_ask_of("cat", {1, 0});
  both.relevant = both.is_embedded = both.explain = true;
  both.passages = 1;
  EXPECT_THAT(keys_of(answer(both)), UnorderedElementsAre("p/1", "text"));
  EXPECT_EQ(search_in(index, semantic_ask_of({1, 2, 3, 4, 5})).part, "vector");
}

TEST_F(own_models, a_search_is_refused_if_two_readable_models_fit_its_vector) {
  set_model("q", client_vectors(3, vector_metric::l2));
  auto asked = by_three;
  asked.collection = "q";
  EXPECT_EQ(answer(asked).total, 0U);
  put("q/1", "{}", {1, 0, 0});
  EXPECT_EQ(search_in(index, by_three).part, "collection");
  auto nothing = by_three;
  nothing.keys.emplace();
  EXPECT_THAT(answer(nothing).warnings, IsEmpty());
  const key_ranges only_p{{"p/"}};
  EXPECT_THAT(answer(by_three, &only_p).warnings, IsEmpty());
  asked.vector.clear();
  asked.like = "p/1";
  EXPECT_EQ(search_in(index, asked).part, "like");
}

TEST_F(own_models, a_collection_keeps_its_vectors_if_the_cluster_has_no_model) {
  ASSERT_TRUE(index.use_model({}, vector_settings{}));
  EXPECT_TRUE(index.has_vectors());
  EXPECT_EQ(index.size().vectors, 1U);
  EXPECT_THAT(keys_of(answer(hybrid_ask_of("dog", {1, 0, 0}))), UnorderedElementsAre("p/1", "text"));
  ASSERT_TRUE(index.use_model({}, std::nullopt));
  EXPECT_EQ(index.size().vectors, 0U);
}

TEST_F(own_models, a_change_of_model_delays_only_the_searches_that_need_its_vectors) {
  auto elsewhere = semantic_ask_of({1, 0});
  elsewhere.prefix = "t";
  for (const std::uint32_t dimension : {4U, 2U, 3U}) {
    if (dimension == 2)
      change("p", std::nullopt);
    else
      set_model("p", client_vectors(dimension));
    auto asked = semantic_ask_of(std::vector<float>(dimension, 1));
    asked.prefix = "p/";
    put("p/1", "{}", asked.vector);
    EXPECT_TRUE(changes_model_for(index, asked, all_keys));
    EXPECT_FALSE(changes_model_for(index, elsewhere, all_keys));
    EXPECT_FALSE(changes_model_for(index, text_ask_of("cat"), all_keys));
    settle();
    EXPECT_THAT(keys_of(answer(asked)), ElementsAre("p/1"));
  }
}

TEST_F(own_models, undoing_a_change_of_model_does_not_bring_back_dropped_vectors) {
  set_model("p", client_vectors(4));
  set_model("p", client_vectors(3));
  EXPECT_TRUE(changes_model_for(index, by_three, all_keys));
  put("q/1", "{}", {1, 0});
  set_model("q", client_vectors(2));
  put("q/1", "{}", {0, 1});
  change("q", std::nullopt);
  EXPECT_FALSE(vector_like(index, "q/1", nullptr));
}

TEST_F(own_models, a_saved_graph_is_loaded_even_if_other_collections_are_gone_or_have_a_new_model) {
  const auto made = [](std::size_t dimension) {
    return passage_vectors{{{0, 0}}, std::vector<float>(dimension, 2)};
  };
  for (const auto& before : {model_of_nodes, embedding_model{}})
    for (const auto& after : {model_of_nodes, embedding_model{}, client_vectors(7)}) {
      model_store saved{before}, again{after};
      for (std::uint32_t dimension = 3; const std::string name : {"changed", "gone", "inherits", "kept"}) {
        saved.set_model(name, client_vectors(dimension));
        saved.put_passages(name + "/1", "x", made(dimension++));
      }
      while (saved.index.merge_some()) {
      }
      fault_file_system disk;
      ASSERT_TRUE(disk.make_folder("data"));
      ASSERT_TRUE(save_vectors(saved.index, disk, "data/vectors"));
      again.set_model("changed", client_vectors(3, vector_metric::l2));
      again.set_model("inherits", std::nullopt);
      again.set_model("kept", client_vectors(6));
      EXPECT_EQ(!load_vectors(again.index, disk, "data/vectors"),
                before.dimension == 2 && after.dimension == 7);
      again.put_passages("kept/1", "x", made(6));
      EXPECT_EQ(again.index.size().vectors_waiting, 0U);
      again.put_passages("changed/1", "x", made(3));
      EXPECT_EQ(again.index.size().vectors_waiting, 1U);
      drop_unadopted(again.index);
      auto asked = semantic_ask_of(made(6).vectors);
      asked.include_vectors = true;
      EXPECT_EQ(again.answer(asked).hits.at(0).vectors, encode_vectors(made(6)));
    }
}

} // namespace
} // namespace troupe::search::engine_own_models_tests
