// Passages, vectors of hits, `like`, `keys`, `ef` and long lists.

#include "catalog_support.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "search/engine/value_filter.hpp"

#include <gmock/gmock.h>

#include <random>

namespace troupe::search::engine_retrieval_tests {
namespace {

using namespace testing;

search_request like(std::string key) {
  auto asked = semantic_ask_of({});
  asked.like = std::move(key);
  return asked;
}

std::string numbers(std::size_t count) {
  std::string list;
  for (std::size_t i = 0; i < count; ++i)
    list += std::to_string(100'000 + i) + ", ";
  return list;
}

struct retrieval : Test, model_store {
  keys pieces(search_hit hit) const {
    add_passage_texts(index, hit);
    keys out;
    for (const auto& p : hit.passages)
      out.push_back(std::to_string(p.number) + " " + p.field + "[" + std::to_string(p.begin) + ":" +
                    std::to_string(p.end) + "]" + p.text);
    return out;
  }
  search_hit first(search_request asked = semantic_ask_of({1, 0})) const {
    asked.passages = 2;
    asked.values = false;
    return answer(asked).hits.at(0);
  }
  search_result filtered(std::string filter) const {
    search_request asked;
    asked.filter = std::move(filter);
    return search_in(index, asked);
  }
};

TEST_F(retrieval, passages_come_best_first_and_outlive_their_value) {
  put_passages("a", "één two three", {{{0, 5}, {6, 9}, {10, 15}}, {3, 4, 0, 1, 4, 3}});
  const auto hit = first();
  EXPECT_EQ(hit.passages.at(0).score, hit.score);
  EXPECT_NEAR(hit.passages.at(1).score, 0.6, 1e-6);
  auto by_words = hybrid_ask_of("two", {1, 0});
  by_words.min_similarity = 0.99;
  EXPECT_THAT(pieces(first(by_words)), ElementsAre("2 [10:15]three", "1 [6:9]two"));
  EXPECT_THAT(first(text_ask_of("two")).passages, IsEmpty()); // after a fallback
  erase("a");
  EXPECT_THAT(pieces(hit), ElementsAre("2 [10:15]three", "0 [0:5]één"));
}

TEST_F(retrieval, a_passage_has_a_piece_for_each_field) {
  // T. a. b. U. c d
  put_passages("a", R"({"n":7,"s":[{"h":"T","p":["a","","b"]},{"h":"U","p":"c d"}]})",
               {{{0, 8}, {9, 13}}, {1, 0, 0, 1}});
  EXPECT_THAT(pieces(first()), ElementsAre("0 s.h[0:1]T", "0 s.p[0:4]a. b", "1 s.h[3:4]U", "1 s.p[6:7]c"));
}

TEST_F(retrieval, passages_follow_the_collection_of_each_hit_in_a_group) {
  change("web", collection_settings{.prefix = "web/", .embedded_fields = {"b", "t"}, .html = {"b"}});
  put_passages("web/1", R"({"g":1,"t":"T","x":"no","b":"<p>a &amp; b</p>"})", {{{2, 99}}, {1, 0}});
  put_passages("z", R"({"g":1,"t":"éé"})", {{{1, 3}}, {1, 1}});
  auto asked = semantic_ask_of({1, 0});
  asked.distinct = "g";
  asked.group_size = 2;
  const auto hit = first(asked);
  EXPECT_THAT(pieces(hit), ElementsAre("0 b[2:5]& b", "0 t[0:1]T"));
  EXPECT_THAT(pieces(hit.group_hits.at(0)), ElementsAre("0 t[0:2]é"));
  change("web", {{"web/"}});
  EXPECT_FALSE(changes_model_for(index, asked, key_ranges{{""}}));
  asked.passages = 1;
  EXPECT_TRUE(changes_model_for(index, asked, key_ranges{{""}}));
}

TEST_F(retrieval, the_vectors_of_clients_have_no_text) {
  set_model("c", client_vectors(2));
  put_passages("c/1", "text", {{{0, 0}, {0, 4}}, {0, 1, 1, 0}});
  EXPECT_THAT(pieces(first()), ElementsAre("1 [0:0]", "0 [0:0]"));
}

TEST_F(retrieval, hits_have_their_vectors_as_they_were_stored) {
  const passage_vectors small{{{0, 1}}, {3, 4}}, large{{{0, 1}}, {6, 8}};
  put_passages("a", "x", small);
  put_passages("b", "x", large);
  put_passages("c", "x", large);
  index.put("c", blob{"y"}, media_type::text, revision_t{2});
  index.merge_some();
  auto asked = text_ask_of("*");
  EXPECT_TRUE(answer(asked).hits.at(0).vectors.empty());
  asked.include_vectors = true;
  const auto hits = answer(asked).hits;
  EXPECT_EQ(hits.at(0).vectors, encode_vectors(small));
  EXPECT_EQ(hits.at(1).vectors, encode_vectors(large));
  EXPECT_TRUE(hits.at(2).vectors.empty());
  ASSERT_TRUE(index.use_model(model_of_nodes, std::nullopt));
  EXPECT_EQ(search_in(index, asked).part, "include_vectors");
}

TEST_F(retrieval, like_leaves_its_key_out) {
  change("a", collection_settings{.prefix = "a/", .rules = {{"x", false, {"a/0"}}}});
  put("a/0", R"({"t":"x"})", {1, 0});
  put("a/1", R"({"t":"x"})", {1, 3});
  put("b", R"({"t":"x"})", {0, 1});
  auto asked = like("a/0");
  asked.query = "x";
  asked.facets = {{"t"}};
  asked.relevant = false;
  for (const auto mode : {search_mode::semantic, search_mode::hybrid}) {
    asked.mode = mode;
    const auto found = answer(asked);
    EXPECT_THAT(keys_of(found), ElementsAre("a/1", "b"));
    EXPECT_EQ(found.total, 2U);
    EXPECT_EQ(found.facets.at(0).values.at(0).count, 2U);
  }
  asked = like("a/0");
  asked.relevant = true;
  EXPECT_THAT(keys_of(answer(asked)), ElementsAre("a/1"));
  asked = like("b");
  asked.collection = "a";
  EXPECT_THAT(keys_of(answer(asked)), ElementsAre("a/1", "a/0"));
}

TEST_F(retrieval, like_takes_the_mean_direction) {
  put_passages("a", "x", {{{0, 1}, {0, 1}}, {8, 0, 0, 2}});
  put_passages("b", "x", {{{0, 1}, {0, 1}}, {1, 0, -1, 0}});
  EXPECT_THAT(vector_like(index, "a", nullptr).value(), ElementsAre(0.5F, 0.5F));
  EXPECT_THAT(vector_like(index, "b", nullptr).value(), ElementsAre(1.F, 0.F));
}

TEST_F(retrieval, like_takes_an_unreadable_key_for_a_missing_one) {
  put("open/1", "{}");
  const key_ranges open{{"open/"}};
  const auto asked = like("secret/1");
  const auto missing = search_in(index, asked, &open);
  EXPECT_EQ(missing.part, "like");
  set_model("secret", client_vectors(3));
  index.put("secret/1", blob{"x"}, media_type::text, revision_t{1});
  EXPECT_THAT(search_in(index, asked).detail, HasSubstr("has no vector"));
  EXPECT_EQ(search_in(index, asked, &open), missing);
  put("secret/1", "{}", {1, 2, 3});
  EXPECT_EQ(search_in(index, asked, &open), missing);
  EXPECT_EQ(model_for(index, asked, &open).refusal, missing);
  set_model("secret", client_vectors(4));
  EXPECT_FALSE(changes_model_for(index, asked, open));
}

TEST_F(retrieval, keys_limit_a_search_with_and_without_a_text_index) {
  for (const bool has_text : {true, false}) {
    auto settings = plain_settings(2);
    if (!has_text) settings.text.reset();
    store s{catalog::make(settings).value()};
    s.change("a", {{"a/"}});
    for (const auto* key : {"a/1", "a/2", "b/1", "b/2", "c/1"})
      s.put(key, "{}");
    auto asked = has_text ? search_request{} : like("b/2");
    asked.keys = keys{"c/1", "b/1", "a/1", "a/1", "missing"};
    ASSERT_FALSE(check_search(asked));
    const key_ranges readable{keys{"a/", "b/"}};
    EXPECT_THAT(keys_of(s.answer(asked, &readable)), ElementsAre("a/1", "b/1"));
    asked.prefix = "c/";
    if (std::exchange(asked.like, std::nullopt)) asked.vector = {1, 0};
    EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("c/1"));
    asked.keys = keys{"c/1"};
    EXPECT_THAT(s.answer(asked, &readable).warnings, ElementsAre(HasSubstr("none of them")));
    asked.keys->clear();
    EXPECT_EQ(s.answer(asked).total, 0U);
  }
}

TEST_F(retrieval, a_larger_ef_finds_nearer_vectors) {
  ASSERT_TRUE(index.use_model(client_vectors(32),
                              vector_settings{.m = 4, .ef_construction = 4, .ef = 1, .scan_below = 0}));
  std::mt19937 random{1};
  const auto any = [&] {
    std::vector<float> v(32);
    std::ranges::generate(v, [&] { return static_cast<float>(random() % 201) - 100; });
    return v;
  };
  for (int i = 0; i < 2'000; ++i)
    put(std::to_string(i), "{}", any());
  while (index.merge_some()) {
  }
  for (auto asked : {semantic_ask_of(any()), hybrid_ask_of("x", any())}) {
    const auto hasty = answer(asked).hits.at(9).score;
    asked.ef = limits::search_ef_max;
    EXPECT_GT(answer(asked).hits.at(9).score, hasty);
  }
}

TEST_F(retrieval, a_long_list_finds_what_a_short_one_does) {
  const keys stored{"5",
                    R"("5")",
                    "-0.0",
                    "true",
                    R"("TRUE")",
                    R"("")",
                    R"(["x","y"])",
                    "9007199254740993",
                    "9007199254740992",
                    R"("2024-03-01T01:00:00+01:00")"};
  for (const auto& one : stored)
    put(one, R"({"v":)" + one + "}");
  const auto others = numbers(limits::search_list_max - 1);
  for (const char* one : {"5", "\"5\"", "0", "true", "TRUE", "\"\"", "y", "9007199254740993", "2024-03-01"})
    for (const std::string head : {"v IN [", "v not in ["}) {
      const auto expected = filtered(head + one + "]");
      EXPECT_GT(expected.total, 0U);
      EXPECT_EQ(filtered(head + others + one + "]"), expected) << head << one;
    }
  EXPECT_EQ(filtered(R"(["has:v", ["v=y", "v IN ()" + others + "5)\"]]").total, 3U);
  EXPECT_THAT(filtered("v IN ['a*', " + others + "] OR w=1").warnings, SizeIs(2));
}

TEST_F(retrieval, only_the_lists_of_a_search_may_be_long) {
  const auto half = "v IN [" + numbers(limits::search_list_max / 2 + 1) + "] ";
  const auto array = "[\"" + half + "\",\"" + half + "\"]";
  for (const auto& filter : {"v IN [" + numbers(limits::search_list_max + 1) + "]", half + half, array})
    EXPECT_THAT(filtered(filter).detail, HasSubstr("at most 10000 values"));
  for (const auto& filter : {half + std::string(9'000, 'x'),
                             std::string(limits::search_filter_bytes_max, '('), "v:[" + numbers(9'000) + "]"})
    EXPECT_THAT(filtered(filter).detail, HasSubstr("too long"));
  std::string many;
  for (int i = 0; i < 300; ++i)
    many += "v IN [1] ";
  EXPECT_THAT(filtered(many).detail, HasSubstr("too complex"));
  const auto list = "v IN [" + numbers(300) + "]";
  EXPECT_FALSE(value_filter{text_settings{}}.parse(list));
  auto asked = text_ask_of("*");
  asked.boosts = {"v=1 " + list + "^2"};
  EXPECT_EQ(search_in(index, asked).part, "boost");
  for (int i = 0; i < 40; ++i)
    add_collection("c" + std::to_string(i), {}, {"{}"});
  EXPECT_THAT(filtered(list + std::string(1'000'000, ' ')).detail, HasSubstr("so many collections"));
}

TEST_F(retrieval, incompatible_or_out_of_range_options_are_refused) {
  const auto fault = [](search_request asked, void (*edit)(search_request&)) {
    edit(asked);
    return check_search(asked).value_or(search_result{}).part;
  };
  const auto text = text_ask_of("*");
  EXPECT_EQ(fault(text, [](auto& r) { r.like = "a"; }), "like");
  EXPECT_EQ(fault(text, [](auto& r) { r.passages = 1; }), "passages");
  EXPECT_EQ(fault(text, [](auto& r) { r.ef = 1; }), "ef");
  EXPECT_EQ(fault(text, [](auto& r) { r.keys.emplace(limits::search_list_max + 1); }), "keys");
  auto listing = text;
  listing.matches_from.emplace();
  EXPECT_EQ(fault(listing, [](auto& r) { r.keys.emplace(); }), "keys");
  EXPECT_EQ(fault(like("a"), [](auto& r) { r.vector.push_back(1); }), "like");
  EXPECT_EQ(fault(like("a"), [](auto& r) { r.mode = search_mode::hybrid; }), "q");
  EXPECT_EQ(fault(like("a"), [](auto& r) { r.text_fallback = true; }), "text_fallback");
  EXPECT_EQ(fault(like("a"), [](auto& r) { r.passages = limits::passages_max + 1; }), "passages");
  EXPECT_EQ(fault(like("a"), [](auto& r) { r.ef = 0; }), "ef");
}

} // namespace
} // namespace troupe::search::engine_retrieval_tests
