// The fusion of words, meaning and boosts: cases, and the laws that hold for all data.

#include "catalog_support.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <numbers>
#include <random>

namespace troupe::search::engine_ranking_tests {
namespace {

using namespace testing;

/// A vector with this cosine to {1, 0}.
std::vector<float> at(double cosine) {
  return {static_cast<float>(cosine), static_cast<float>(std::sqrt(1 - cosine * cosine))};
}

search_request hybrid(std::string query) {
  auto asked = hybrid_ask_of(std::move(query), {1, 0});
  asked.syntax = search_syntax::plain;
  return asked;
}

struct fused_ranking : Test, store {
  void put_without_vector(const std::string& key, std::string_view json) {
    index.put(key, blob{json}, media_type::json, revision_t{++entries});
  }
  void put_others(int count, double cosine = 0) {
    for (int i = 0; i < count; ++i)
      put("other" + std::to_string(i), R"({"t":"just something else","user":"ann"})", at(cosine + i / 1e4));
  }
  std::string first(const search_request& asked) const { return answer(asked).hits.at(0).key; }
};

TEST_F(fused_ranking, a_value_without_a_vector_is_not_penalised_in_a_hybrid_search) {
  put_others(10);
  put("one", R"({"t":"a zombie film"})", at(0.95));
  put_without_vector("both", R"({"t":"a korean zombie film with a rather long description of its plot"})");
  auto asked = hybrid("korean zombie");
  for (const auto weight : {1.0, 4.0}) {
    asked.vector_weight = weight;
    EXPECT_EQ(first(asked), "both");
  }
  put_without_vector("both", R"({"t":"a korean zombie film"})");
  EXPECT_EQ(first(hybrid("korean zombie movie")), "both");
}

TEST_F(fused_ranking, a_prefix_completion_is_not_ranked_as_an_exact_match) {
  put_others(10);
  put("tea", R"({"t":"green tea"})", at(0.6));
  put("knife", R"({"t":"a knife for bread","brand":"Teakwood"})", at(0.3));
  auto asked = hybrid("tea");
  asked.as_you_type = true;
  EXPECT_EQ(first(asked), "tea");
  for (int i = 0; i < 12; ++i)
    put("tea" + std::to_string(i), R"({"t":"a box of black tea"})", at(0.5));
  EXPECT_EQ(first(asked), "tea") << "among mostly teas";
  asked.query = "teakwood";
  asked.vector = {0, -1};
  EXPECT_EQ(first(asked), "knife");
}

TEST_F(fused_ranking, a_boost_can_lift_any_hit_to_the_top) {
  put("near", R"({"t":"steel kettle"})", at(0.6));
  put("z", R"({"t":"glass kettle","sale":true})", at(0.4));
  auto asked = hybrid("teapot");
  asked.auto_similarity = true;
  asked.boosts = {"sale=true^100"};
  EXPECT_EQ(first(asked), "z");
  put_others(1'200, 0.5);
  asked.auto_similarity = false;
  EXPECT_EQ(first(asked), "z");
  asked.mode = search_mode::semantic;
  EXPECT_EQ(first(asked), "z");
}

TEST_F(fused_ranking, counts_the_same_similar_values_on_every_page) {
  put_others(1'500, 0.5);
  put("far", R"({"user":"ann"})", at(0.1));
  for (auto asked : {semantic_ask_of({1, 0}), hybrid("teapot")})
    for (const auto offset : {0U, 1'200U, 1'495U}) {
      asked.min_similarity = 0.3;
      asked.offset = offset;
      asked.facets = {};
      EXPECT_EQ(answer(asked).total, 1'500U);
      EXPECT_EQ(answer(asked).hits.size(), std::min(10U, 1'500 - offset));
      asked.facets = {{"user"}};
      EXPECT_EQ(answer(asked).facets.at(0).values.at(0).count, 1'500U);
    }
}

TEST_F(fused_ranking, shows_the_passage_that_was_found) {
  std::string text = "Please bring your own towels. ";
  while (text.size() < 600)
    text += "The pool opens at nine. ";
  const auto middle = static_cast<std::uint32_t>(text.size());
  text += "Dogs and cats are welcome.";
  put_without_vector("page", R"({"body":")" + text + R"("})");
  ASSERT_TRUE(index.put_embedding("page", revision_t{entries}, {{0, middle}, {middle, middle + 26}},
                                  std::vector<float>{0, 1, 1, 0}));
  auto asked = hybrid("bring pet");
  for (const auto mode : {search_mode::semantic, search_mode::hybrid}) {
    asked.mode = mode;
    auto hit = answer(asked).hits.at(0);
    const auto shown = std::exchange(hit.highlights, {});
    EXPECT_EQ(shown.at(0), (search_snippet{"body", "…Dogs and cats are welcome.", {}}));
    auto bytes = highlight_bytes_max;
    add_highlights(index, asked, hit, bytes);
    EXPECT_EQ(hit.highlights, shown) << "with a cursor";
  }
  EXPECT_THAT(marked_in(answer(hybrid("bring cats")).hits.at(0)), ElementsAre("cats", "bring"));
  EXPECT_THAT(answer(hybrid("bring towels")).hits.at(0).highlights,
              ElementsAre(Field(&search_snippet::text, StartsWith("Please"))));
}

TEST_F(fused_ranking, semantic_matches_keep_their_weight_with_any_metric_and_vector_length) {
  // Similarities from 0.9 up, and vectors of any length.
  for (const auto metric : {vector_metric::cosine, vector_metric::inner_product, vector_metric::l2})
    for (const float length : {0.01F, 100.F}) {
      ASSERT_TRUE(index.use_model(client_vectors(2, metric), vector_settings{}));
      const auto scaled = [&](double cosine) {
        return std::vector{length * at(cosine)[0], length * at(cosine)[1]};
      };
      for (int i = 0; i < 40; ++i)
        put(std::to_string(i), i == 0 ? R"({"t":"red hat"})" : R"({"t":"a lamp"})", scaled(0.9));
      put("-odd", "{}", {-length, 100 * length});
      put("meant", R"({"t":"crimson sneakers"})", scaled(0.97));
      auto asked = hybrid("red shoes");
      asked.vector = scaled(1);
      asked.limit = 3;
      EXPECT_THAT(keys_of(answer(asked)), ElementsAre("meant", "0", "1"));
    }
}

TEST_F(fused_ranking, judges_relevance_after_the_filter_on_request) {
  put_others(5, 0.95);
  put("bob/near", R"({"user":"bob"})", at(0.45));
  put("bob/far", R"({"user":"bob"})", at(0.1));
  for (int collections = 0; collections < 2; ++collections) {
    auto asked = semantic_ask_of({1, 0});
    asked.filter = "user=bob";
    asked.relevant = true;
    EXPECT_THAT(answer(asked).hits, IsEmpty());
    asked.relevant_after_filter = true;
    EXPECT_THAT(keys_of(answer(asked)), ElementsAre("bob/near"));
    change("bob", {{"bob/"}});
    settle();
  }
}

TEST_F(fused_ranking, a_capped_count_is_flagged_and_boosts_still_reach_hits_beyond_it) {
  ASSERT_TRUE(index.use_model(client_vectors(4'096), vector_settings{.m = 4, .ef_construction = 8}));
  const auto wide = [](double cosine) {
    auto vector = at(cosine);
    vector.resize(4'096);
    return vector;
  };
  for (int i = 0; i < 1'200; ++i)
    put(std::to_string(i), R"({"n":)" + std::to_string(i) + "}", wide(1 - i / 2e3));
  while (index.merge_some()) {
  }
  auto asked = semantic_ask_of(wide(1));
  asked.min_similarity = 1 - 1'149.5 / 2e3;
  asked.boosts = {"n>=1149^9"};
  const auto cut = answer(asked);
  EXPECT_TRUE(cut.counts_cut);
  EXPECT_THAT(cut.total, AllOf(Ge(1'000U), Lt(1'150U)));
  EXPECT_EQ(cut.hits.at(0).key, "1149");
  EXPECT_EQ(cut.hits.at(1).key, "0");
  asked.facets = {{"n"}};
  EXPECT_FALSE(answer(asked).counts_cut);
  EXPECT_EQ(answer(asked).total, 1'150U);
}

constexpr std::int64_t june_2024 = 1'717'200'000;

TEST_F(fused_ranking, a_decaying_boost_halves_with_each_half_life_of_age_or_distance) {
  add_collection("c", {.prefix = {}, .geo = {"at"}, .boosts = {"@distance~111.195km^5"}},
                 {R"({"made on":"2024-06-01","at":{"lat":1,"lng":0},"year":2024,"a~1d":9})",
                  R"({"made on":1714608000})", R"({"made on":["2001-01-01","2024-04-02T02:00:00+02:00"]})",
                  R"({"made on":"9999-01-01"})", R"({"made on":"soon"})"});
  auto asked = plain_ask_of("*");
  asked.now_ms = june_2024 * 1'000;
  const auto with = [&](const char* boost) {
    asked.boosts = {boost};
    return search_in(index, asked);
  };
  const auto scores = [](auto... score) {
    return ElementsAre(Field(&search_hit::score, DoubleNear(score, 1e-4))...);
  };
  EXPECT_THAT(with(R"("made on"~30d)").hits, scores(2, 1.5, 1.25, 1, 1));
  EXPECT_THAT(with(R"("made on"~30d^0.2)").hits, scores(1, 1, 0.8, 0.6, 0.2));
  EXPECT_THAT(with("a~1d^7").hits, scores(7, 1, 1, 1, 1)) << "the field of that name";
  EXPECT_THAT(with("year~1y").warnings, ElementsAre(HasSubstr("no value has a date")));
  EXPECT_THAT(with("year~0d").warnings, ElementsAre(HasSubstr("is no duration")));
  EXPECT_THAT(with("yaer~1d").warnings, ElementsAre(HasSubstr("did you mean \"year\"")));
  EXPECT_EQ(with("@distance~1km").part, "boost");
  asked.near = geo_near{};
  EXPECT_THAT(with("year^1").hits, scores(3, 1, 1, 1, 1));
  EXPECT_THAT(list_collections(index, {"c"}, key_ranges{{""}}, true).collections.at(0).warnings, IsEmpty());
}

/// Random values in two collections. Their vectors are few enough to be compared exactly.
struct ranking_laws : fused_ranking {
  std::mt19937_64 random{test_seed()};

  std::string below(unsigned end) { return std::to_string(random() % end); }
  std::string words() {
    std::string text = "w" + below(12);
    while (random() % 3 > 0)
      text += " w" + below(30);
    return text;
  }
  std::vector<float> direction() {
    const auto angle = static_cast<float>(random() % 200) * std::numbers::pi_v<float> / 100;
    return {std::cos(angle), std::sin(angle)};
  }
  std::string one_of(const keys& texts) { return texts[random() % texts.size()]; }

  ranking_laws() {
    for (const std::string name : {"a", "b"})
      add_collection(name, {.prefix = {}, .tie_break = sort_key{"n"}, .geo = {"at"}}, {});
    for (int i = 0; i < 400; ++i) {
      auto json = R"({"t":")" + words() + '"';
      if (random() % 9 > 0)
        json += R"(,"g":)" + below(25) + R"(,"n":)" + one_of({"", "", "-1"}) + below(900) +
                R"(,"on":"2024-05-1)" + below(10) + R"(","at":{"lat":0,"lng":0.)" + below(99) + "}";
      const auto key = one_of({"a/", "a/", "b/"}) + std::to_string(i);
      random() % 8 == 0 ? put_without_vector(key, json + "}") : put(key, json + "}", direction());
      if (i == 300)
        while (index.merge_some()) {
        }
    }
  }

  search_request question() {
    auto asked = hybrid(words());
    asked.vector = direction();
    asked.collection = one_of({"", "a"});
    asked.filter = one_of({"", "", "n<600"});
    asked.as_you_type = random() % 4 == 0;
    asked.text_weight = std::stod(one_of({"1", "1", "0.05", "3"}));
    asked.now_ms = june_2024 * 1'000;
    asked.near = geo_near{};
    asked.highlights = false;
    asked.limit = 400;
    asked.fill = 10; // its default depends on the limit
    asked.fill_before_filter = true;
    if (random() % 4 == 0) asked.mode = search_mode::semantic;
    if (random() % 3 == 0) asked.min_similarity = direction()[0];
    while (random() % 2 == 0 && asked.boosts.size() < 3)
      asked.boosts.push_back(one_of({"n", "g<4", "on~9d", "@distance~20km"}) +
                             one_of({"^0.1", "^1.3", "^20"}));
    return asked;
  }
  std::map<std::string, double> scores_of(const search_request& asked) const {
    std::map<std::string, double> scores;
    for (const auto& hit : answer(asked).hits)
      scores[hit.key] = hit.score;
    return scores;
  }
};

TEST_F(ranking_laws, pages_add_up_to_the_whole_result) {
  for (int round = 0; round < 60; ++round) {
    auto asked = question();
    const auto whole = answer(asked);
    ASSERT_EQ(whole.total, whole.hits.size());
    ASSERT_TRUE(std::ranges::is_sorted(whole.hits, std::greater{}, &search_hit::score));
    search_result joined;
    for (asked.limit = 3; asked.offset <= whole.total; asked.offset += asked.limit, asked.limit *= 3) {
      const auto page = answer(asked);
      ASSERT_EQ(page.total, whole.total);
      joined.hits.insert(joined.hits.end(), page.hits.begin(), page.hits.end());
    }
    ASSERT_EQ(keys_of(joined), keys_of(whole)) << round;
    ASSERT_TRUE(joined.hits == whole.hits) << round;
  }
}

TEST_F(ranking_laws, a_filter_changes_no_score) {
  for (int round = 0; round < 20; ++round) {
    auto asked = question();
    const auto before = scores_of(asked);
    asked.filter += " g<9";
    for (const auto& [key, score] : scores_of(asked))
      ASSERT_EQ(score, before.at(key)) << round << key;
  }
}

TEST_F(ranking_laws, a_larger_boost_never_lowers_a_hit) {
  for (int round = 0; round < 20; ++round) {
    auto asked = question();
    auto favoured = asked;
    favoured.filter += " g=3";
    std::map<std::string, std::ptrdiff_t> places;
    for (const auto& key : keys_of(answer(favoured)))
      places[key] = asked.limit;
    asked.boosts.emplace_back();
    for (const std::string weight : {"0.125", "1", "2", "512"}) {
      asked.boosts.back() = "g=3^" + weight;
      const auto order = keys_of(answer(asked));
      for (auto& [key, place] : places) {
        const auto before = std::exchange(place, std::ranges::find(order, key) - order.begin());
        ASSERT_LE(place, before) << round << key;
      }
    }
  }
}

TEST_F(ranking_laws, text_and_vector_scores_shrink_with_their_weights_and_vanish_at_zero) {
  for (int round = 0; round < 20; ++round) {
    auto asked = question();
    asked.mode = search_mode::hybrid;
    asked.boosts = {};
    const bool words_fade = round % 2 == 0;
    auto& weight = words_fade ? asked.text_weight : asked.vector_weight;
    weight = 0;
    auto without = scores_of(asked);
    auto other = asked;
    words_fade ? void(other.query = words()) : void(other.vector = direction());
    for (const auto& [key, score] : scores_of(other))
      ASSERT_TRUE(!without.contains(key) || score == without[key]) << round << key;
    auto before = without;
    for (const auto next : {1e-6, 0.01, 1.0}) {
      weight = next;
      for (const auto& [key, score] : scores_of(asked)) {
        ASSERT_GE(score, std::exchange(before.at(key), score)) << round << key;
        // An exact match without a vector gets most: its words stand in for meaning, and it leads by as much
        // again.
        ASSERT_LE(score - without[key], (words_fade ? 22 : 2) * weight) << round << key;
      }
    }
  }
}

TEST_F(ranking_laws, groups_are_those_of_the_whole_result) {
  for (int round = 0; round < 40; ++round) {
    auto asked = question();
    if (round % 2 == 0) asked.mode = search_mode::text;
    if (round % 3 == 0 && asked.mode != search_mode::semantic) asked.sort = "on";
    asked.select = {"g"};
    std::vector<search_hit> expected;
    for (const auto& hit : answer(asked).hits) {
      auto group = std::ranges::find(expected, hit.value, &search_hit::value);
      if (group == expected.end() || hit.value.view() == "{}")
        group = expected.insert(expected.end(), hit);
      else if (group->group_count < 3)
        group->group_hits.push_back(hit);
      ++group->group_count;
    }
    asked.distinct = "g";
    asked.group_size = 3;
    asked.offset = expected.empty() ? 0 : 1;
    asked.limit = 5;
    expected.erase(expected.begin(), expected.begin() + asked.offset);
    expected.resize(std::min<std::size_t>(expected.size(), asked.limit));
    ASSERT_TRUE(answer(asked).hits == expected) << round;
  }
}

} // namespace
} // namespace troupe::search::engine_ranking_tests
