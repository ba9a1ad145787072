// Searches in an engine with few, small documents.

#include "command/facet_text.hpp"
#include "engine_support.hpp"

namespace troupe::search::engine_search_tests {
namespace {

/// Ten fruits; the vectors turn from (1,0) to (0,1).
engine fruits() {
  auto e = make_engine();
  for (int i = 0; i < 10; ++i) {
    auto key = (i < 5 ? "a/" : "b/") + std::to_string(i);
    auto colour = i % 2 == 0 ? "red" : "green";
    put_json(e, key,
             R"({"name":"fruit number )" + std::to_string(i) + R"(","colour":")" + colour + R"(","price":)" +
                 std::to_string(10 * i) + R"(,"ripe":)" + (i < 3 ? "true" : "false") + "}",
             100 + static_cast<std::uint64_t>(i));
    auto angle = static_cast<float>(i) * 0.17f;
    put_embedding(e, key, 100 + static_cast<std::uint64_t>(i), {std::cos(angle), std::sin(angle), 0, 0});
  }
  return e;
}

TEST(engine_search, finds_words_with_filters_prefixes_and_pages) {
  auto e = fruits();
  auto ask = text_ask_of("fruit");
  auto all = answer_of(e, ask);
  EXPECT_EQ(all.total, 10u);
  EXPECT_EQ(keys_of(all), (keys{"a/0", "a/1", "a/2", "a/3", "a/4", "b/5", "b/6", "b/7", "b/8", "b/9"}));
  ask.prefix = "b/";
  EXPECT_EQ(answer_of(e, ask).total, 5u);
  ask.filter = "price>=70 colour=green";
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"b/7", "b/9"}));
  ask = text_ask_of("fruit");
  ask.limit = 3;
  ask.offset = 8;
  auto page = answer_of(e, ask);
  EXPECT_EQ(keys_of(page), (keys{"b/8", "b/9"}));
  EXPECT_EQ(page.total, 10u);
  ask.offset = 9'000;
  EXPECT_TRUE(answer_of(e, ask).hits.empty());
  ask.offset = 0;
  ask.limit = 0;
  EXPECT_TRUE(answer_of(e, ask).hits.empty());
  EXPECT_EQ(answer_of(e, ask).total, 10u);
  EXPECT_EQ(keys_of(answer_of(e, text_ask_of("7"))), keys{"b/7"});
  ask = text_ask_of("red");
  ask.fields = {"name"};
  EXPECT_EQ(answer_of(e, ask).total, 0u);
  ask.fields = {"name", "colour"};
  EXPECT_EQ(answer_of(e, ask).total, 5u);
}

TEST(engine_search, finds_what_is_near_with_filters_and_prefixes) {
  auto e = fruits();
  auto ask = semantic_ask_of({0, 2, 0, 0});
  ask.limit = 3;
  auto near = answer_of(e, ask);
  EXPECT_EQ(keys_of(near), (keys{"b/9", "b/8", "b/7"}));
  EXPECT_EQ(near.total, 10u);
  EXPECT_NEAR(near.hits[0].score, std::sin(9 * 0.17), 1e-5);
  ask.filter = "price<50";
  ask.prefix = "a/";
  near = answer_of(e, ask);
  EXPECT_EQ(keys_of(near), (keys{"a/4", "a/3", "a/2"}));
  EXPECT_EQ(near.total, 5u);
  ask.filter = "price>1000";
  EXPECT_EQ(answer_of(e, ask).total, 0u);
  // A document without a vector is not near to anything.
  put_text(e, "c", "fruit", 200);
  EXPECT_EQ(answer_of(e, semantic_ask_of({0, 1, 0, 0})).total, 10u);
}

TEST(engine_search, finds_nothing_below_the_least_similarity) {
  auto e = fruits();
  auto ask = semantic_ask_of({1, 0, 0, 0});
  ask.facets = {{"colour", 5}};
  ask.min_similarity = 0.9;
  auto near = answer_of(e, ask);
  EXPECT_EQ(keys_of(near), (keys{"a/0", "a/1", "a/2"})) << "the next angle is 0.51";
  EXPECT_EQ(near.total, 3u);
  EXPECT_EQ(near.facets[0].values, (std::vector<facet_value>{{"red", 2}, {"green", 1}}));
  ask.limit = 1;
  ask.offset = 1;
  EXPECT_EQ(keys_of(answer_of(e, ask)), keys{"a/1"});
  EXPECT_EQ(answer_of(e, ask).total, 3u) << "on every page";
  ask.vector = {-1, 0, 0, 0};
  ask.offset = 0;
  EXPECT_EQ(answer_of(e, ask).total, 0u);
  ask.min_similarity = -1;
  EXPECT_EQ(answer_of(e, ask).total, 10u);
  ask = semantic_ask_of({1, 0, 0, 0});
  ask.min_similarity = 1;
  EXPECT_EQ(keys_of(answer_of(e, ask)), keys{"a/0"}) << "the least score is enough";

  auto both = hybrid_ask_of("green", {1, 0, 0, 0});
  both.filter = "price<40";
  both.min_similarity = 0.9;
  both.facets = {{"colour", 5}};
  auto found = answer_of(e, both);
  EXPECT_EQ(keys_of(found), (keys{"a/1", "a/3", "a/0", "a/2"})) << "a/3 by its word only";
  EXPECT_EQ(found.total, 4u);
  EXPECT_EQ(found.facets[0].values, (std::vector<facet_value>{{"green", 2}, {"red", 2}}));
  both.query = "stone";
  both.vector = {0, 0, 1, 0};
  EXPECT_EQ(answer_of(e, both).total, 0u);
}

TEST(engine_search, adds_a_share_for_words_and_one_for_meaning) {
  auto e = make_engine();
  put_text(e, "both", "apple pie", 1);
  put_text(e, "words", "apple", 2);
  put_text(e, "meaning", "fruit cake", 3);
  put_text(e, "neither", "stone", 4);
  put_embedding(e, "both", 1, {1, 1, 0, 0});
  put_embedding(e, "meaning", 3, {1, 0, 0, 0});
  put_embedding(e, "neither", 4, {0, 0, 1, 0});
  auto ask = hybrid_ask_of("apple", {1, 0, 0, 0});
  ask.explain = true;
  ask.text_weight = 2;
  ask.vector_weight = 0.5;
  auto answer = answer_of(e, ask);
  ASSERT_EQ(keys_of(answer), (keys{"words", "both", "meaning", "neither"}));
  EXPECT_EQ(answer.total, 4u);
  // By text "words" is first, as it is shorter; by vector "meaning" is.
  const auto by_words = [&](std::size_t i) {
    const auto& part = answer.hits[i].explanation->text.at(0);
    return 1 - 1 / (1.5 + part.score / part.idf);
  };
  EXPECT_NEAR(answer.hits[0].score, 2 * by_words(0) + 0.5 * 0.95, 1e-6)
      << "as near as the one without the word";
  EXPECT_NEAR(answer.hits[1].score, 2 * by_words(1) + 0.5 * std::sqrt(0.5), 1e-6);
  EXPECT_NEAR(answer.hits[2].score, 0.5 * 0.95, 1e-6);
  EXPECT_NEAR(answer.hits[3].score, 0.5 * 0.05, 1e-6);
  auto& why = *answer.hits[1].explanation;
  EXPECT_EQ(why.text_rank, 2u);
  EXPECT_EQ(why.vector_rank, 2u);
  EXPECT_NEAR(why.vector_score, std::sqrt(0.5), 1e-6);
  ASSERT_EQ(why.text.size(), 1u);
  EXPECT_NEAR(why.text[0].score, why.text_score, 1e-9);
  EXPECT_EQ(answer.hits[0].explanation->vector_rank, 0u);
  EXPECT_EQ(answer.hits[2].explanation->text_rank, 0u);
  EXPECT_TRUE(answer.hits[2].explanation->text.empty());
  ask.prefix = "m";
  EXPECT_EQ(keys_of(answer_of(e, ask)), keys{"meaning"});
  EXPECT_EQ(answer_of(e, ask).total, 1u);
}

TEST(engine_search, orders_by_a_field) {
  auto e = make_engine();
  put_json(e, "b", R"({"t":"shoe","price":20,"made":"2024-06-01"})", 4);
  put_json(e, "a", R"({"t":"shoe","price":20})", 2);
  put_json(e, "c", R"({"t":"shoe","price":[100,5],"made":"2023-12-31T23:30:00-01:00"})", 3);
  put_json(e, "d", R"({"t":"shoe"})", 5);
  put_json(e, "e", R"({"t":"shoe","price":"on request"})", 1);
  put_json(e, "f", R"({"t":"hat","price":1})", 6);
  auto ask = text_ask_of("shoe");
  ask.sort = "price";
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"c", "a", "b", "e", "d"}));
  EXPECT_EQ(answer_of(e, ask).total, 5u);
  ask.limit = 2;
  ask.offset = 1;
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"a", "b"}));
  ask.limit = 10;
  ask.offset = 0;
  ask.descending = true;
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"c", "a", "b", "e", "d"})) << "100 is the largest";
  ask.sort = sort_by_revision;
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"d", "b", "c", "a", "e"}));
  ask.sort = "unknown";
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"a", "b", "c", "d", "e"}));
  const auto made = [&](const std::string& filter) { return keys_of(answer_of(e, text_ask_of(filter))); };
  EXPECT_EQ(made("made>=2024-01-01"), (keys{"b", "c"})) << "half past midnight in UTC";
  EXPECT_EQ(made("made>2024-01-01T00:30:00Z"), keys{"b"});
  EXPECT_EQ(made("made<\"2024-01-01 01:00:00+01:00\""), keys{});
}

TEST(engine_search, orders_equal_scores_by_key) {
  auto e = make_engine();
  for (auto key : {"d", "a", "c", "b", "e"}) {
    put_text(e, key, "same words", 1);
    put_embedding(e, key, 1, {1, 0, 0, 0});
  }
  e.erase("a");
  put_text(e, "z", "same words", 2); // gets the document number of "a"
  put_embedding(e, "z", 2, {1, 0, 0, 0});
  keys expected{"b", "c", "d", "e", "z"};
  EXPECT_EQ(keys_of(answer_of(e, text_ask_of("same"))), expected);
  EXPECT_EQ(keys_of(answer_of(e, semantic_ask_of({1, 0, 0, 0}))), expected);
  EXPECT_EQ(keys_of(answer_of(e, hybrid_ask_of("same", {1, 0, 0, 0}))), expected);
  auto ask = semantic_ask_of({1, 0, 0, 0});
  ask.limit = 2;
  ask.offset = 1;
  EXPECT_EQ(keys_of(answer_of(e, ask)), (keys{"c", "d"}));
}

TEST(engine_search, counts_facets_over_all_that_is_found) {
  auto e = fruits();
  auto ask = text_ask_of("fruit");
  ask.limit = 1;
  ask.facets = {{"colour", 10}, {"ripe", 1}, {"unknown", 10}};
  ask.filter = "price<50";
  auto answer = answer_of(e, ask);
  ASSERT_EQ(answer.facets.size(), 3u);
  ASSERT_EQ(answer.facets[0].values.size(), 2u);
  EXPECT_EQ(answer.facets[0].values[0].value, "red");
  EXPECT_EQ(answer.facets[0].values[0].count, 3u);
  EXPECT_EQ(answer.facets[0].values[1].count, 2u);
  ASSERT_EQ(answer.facets[1].values.size(), 1u);
  EXPECT_EQ(answer.facets[1].values[0].value, "true");
  EXPECT_TRUE(answer.facets[2].values.empty());
  ask = semantic_ask_of({1, 0, 0, 0});
  ask.limit = 1;
  ask.prefix = "b/";
  ask.facets = {{"colour", 10}};
  ask.relevant = false;
  answer = answer_of(e, ask);
  EXPECT_EQ(answer.facets[0].values[0].value, "green");
  EXPECT_EQ(answer.facets[0].values[0].count, 3u);
  ask = hybrid_ask_of("2", {1, 0, 0, 0});
  e.put("c", blob{std::string_view{R"({"name":"2","colour":"blue"})"}}, media_type::json, revision_t{300});
  ask.facets = {{"colour", 10}};
  ask.relevant = false;
  answer = answer_of(e, ask);
  EXPECT_EQ(answer.total, 11u);
  EXPECT_EQ(answer.facets[0].values.size(), 3u);
}

TEST(engine_search, the_filter_of_a_facet_finds_what_it_has_counted) {
  auto e = make_engine({});
  const keys values{"100000",
                    "1e5",
                    "0.0001",
                    "-0.0",
                    "9223372036854775807",
                    "4223372036854775807",
                    "4223372036854775806",
                    "18446744073709551615",
                    "12345",
                    R"("12345")",
                    "true",
                    R"("true")",
                    R"("")",
                    R"("light blue")",
                    R"json("say \"hi\" \\ (now)")json",
                    R"("=x")",
                    R"("-x*")",
                    R"("two\nlines\u3000")",
                    R"("日本")",
                    R"("OR")",
                    R"([1,"1",[true,1.0]])",
                    "null"};
  const keys fields{"plain", "in stock", "a:b", "OR", "größe", R"(say \"hi\")"};
  std::uint64_t revision = 0;
  for (auto& field : fields)
    for (auto& value : values) {
      ++revision;
      put_json(e, "k" + std::to_string(revision), "{\"" + field + "\":" + value + "}", revision);
    }
  auto ask = text_ask_of("*");
  ask.limit = 0;
  for (auto field : {"plain", "in stock", "a:b", "OR", "größe", "say \"hi\""})
    ask.facets.push_back({field, 100});
  for (auto& facet : answer_of(e, ask).facets) {
    // Nine numbers, one boolean and eight other strings; an array counts once for each of its values.
    EXPECT_EQ(facet.values.size(), 18U) << facet.field;
    EXPECT_EQ(facet.values.at(0), (facet_value{"true", 3, facet_value::type::boolean}));
    EXPECT_EQ(facet.values.at(1), (facet_value{"12345", 2, facet_value::type::number}));
    for (auto& one : facet.values) {
      auto narrowed = text_ask_of("*");
      narrowed.filter = filter_text(facet.field, one);
      EXPECT_EQ(answer_of(e, narrowed).total, one.count) << narrowed.filter;
    }
  }
}

TEST(engine_search, whole_numbers_of_64_bits_are_compared_exactly) {
  auto e = make_engine();
  for (auto id : {"4223372036854775805", "4223372036854775806", "4223372036854775807"})
    put_json(e, id, "{\"id\":" + std::string(id) + "}", 1);
  auto found = [&](std::string filter) {
    auto ask = text_ask_of("*");
    ask.filter = std::move(filter);
    return keys_of(answer_of(e, ask));
  };
  EXPECT_EQ(found("id=4223372036854775806"), keys{"4223372036854775806"});
  EXPECT_EQ(found("id<4223372036854775806"), keys{"4223372036854775805"});
  EXPECT_EQ(found("id>4223372036854775806"), keys{"4223372036854775807"});
  EXPECT_EQ(found("id!=4223372036854775806"), (keys{"4223372036854775805", "4223372036854775807"}));
}

TEST(engine_search, finds_values_that_have_or_lack_a_field) {
  auto e = make_engine();
  put_json(e, "number", R"({"t":"shoe","price":20})", 1);
  put_json(e, "long", R"({"t":"shoe","price":")" + std::string(300, 'x') + "\"}", 2);
  put_json(e, "empty", R"({"t":"shoe","price":""})", 3);
  put_json(e, "signs", R"({"t":"shoe","price":"?!","in stock":false})", 4);
  put_json(e, "null", R"({"t":"shoe","price":null})", 5);
  put_json(e, "none", R"({"t":"shoe","price":[],"in stock":{}})", 6);
  put_json(e, "inside", R"({"t":"shoe","price":{"net":[{"eur":1e3}]},"prices":1})", 7);
  put_json(e, "large", R"({"t":"shoe","price":18446744073709551615})", 8);
  put_text(e, "text", "shoe price", 9);
  const auto found = [&](const std::string& filter) {
    auto ask = text_ask_of("shoe");
    ask.sort = sort_by_revision;
    ask.filter = filter;
    return keys_of(answer_of(e, ask));
  };
  EXPECT_EQ(found("has:price"), (keys{"number", "long", "empty", "signs", "inside", "large"}));
  EXPECT_EQ(found("-has:price"), (keys{"null", "none", "text"}));
  EXPECT_EQ(found("has:price.net"), keys{"inside"});
  EXPECT_EQ(found("has:price.net.eur -has:pric"), keys{"inside"});
  EXPECT_EQ(found("has:\"in stock\""), keys{"signs"});
  EXPECT_EQ(found("has:prices OR price=20"), (keys{"number", "inside"}));
  EXPECT_EQ(keys_of(answer_of(e, text_ask_of("price -has:t"))), keys{"text"});

  put_json(e, "long", R"({"t":"shoe"})", 10);
  put_json(e, "null", R"({"t":"shoe","price":")" + std::string(300, 'y') + "\"}", 11);
  e.erase("number");
  EXPECT_EQ(found("has:price"), (keys{"empty", "signs", "inside", "large", "null"}));
  EXPECT_EQ(found("-has:price"), (keys{"none", "text", "long"}));
}

TEST(engine_search, filters_and_exclusions_by_a_prefix_are_exact) {
  auto e = make_engine({});
  constexpr std::size_t orders = 5'000;
  for (std::size_t i = 0; i < orders; ++i) {
    const auto digits = std::to_string(1'000'000 + i).substr(1);
    put_json(e, "o/" + digits, R"({"order":"ORD)" + digits + R"(","state":"paid"})", 1 + i);
  }
  auto total = [&](std::string query, std::string filter) {
    auto ask = text_ask_of(std::move(query));
    ask.filter = std::move(filter);
    ask.facets = {{"state", 10}};
    const auto found = answer_of(e, ask);
    const auto& states = found.facets.at(0).values;
    EXPECT_EQ(states.empty() ? 0 : states.front().count, found.total);
    return found.total;
  };
  EXPECT_EQ(total("ORD*", ""), orders);
  EXPECT_EQ(total("*", "order:ORD*"), orders);
  EXPECT_EQ(total("* -ORD*", ""), 0U);
  EXPECT_EQ(total("*", "-order:ORD*"), 0U);
  EXPECT_EQ(total("paid -ORD00499*", ""), orders - 10);
  EXPECT_EQ(total("ORD000000~2 OR ORD*", "-ORD000000~2"), orders - total("ORD000000~2", ""));
}

TEST(engine_search, explains_a_score_by_its_addends) {
  auto e = fruits();
  auto ask = text_ask_of("fruit 7");
  ask.explain = true;
  auto hit = answer_of(e, ask).hits.at(0);
  ASSERT_TRUE(hit.explanation.has_value());
  EXPECT_EQ(hit.explanation->text_rank, 1u);
  EXPECT_EQ(hit.explanation->vector_rank, 0u);
  double sum = 0;
  for (auto& part : hit.explanation->text)
    sum += part.score;
  EXPECT_EQ(hit.explanation->text.size(), 2u);
  EXPECT_NEAR(sum, hit.score, 1e-9);
  ask.explain = false;
  EXPECT_FALSE(answer_of(e, ask).hits.at(0).explanation.has_value());
}

TEST(engine_search, shows_marked_words_or_the_nearest_passage) {
  auto e = make_engine();
  std::string text = "First about apples. Then about pears.";
  put_text(e, "k", text, 1);
  std::vector<passage> passages{{0, 19}, {20, static_cast<std::uint32_t>(text.size())}};
  std::vector<float> vectors{1, 0, 0, 0, 0, 1, 0, 0};
  ASSERT_TRUE(e.put_embedding("k", revision_t{1}, passages, vectors).has_value());
  auto by_word = answer_of(e, text_ask_of("pears")).hits.at(0);
  ASSERT_EQ(by_word.highlights.size(), 1u);
  ASSERT_EQ(by_word.highlights[0].marks.size(), 1u);
  auto [begin, end] = by_word.highlights[0].marks[0];
  EXPECT_EQ(by_word.highlights[0].text.substr(begin, end - begin), "pears");
  auto ask = semantic_ask_of({0, 1, 0, 0});
  ask.explain = true;
  auto by_vector = answer_of(e, ask).hits.at(0);
  EXPECT_EQ(by_vector.explanation->passage, 1u);
  ASSERT_EQ(by_vector.highlights.size(), 1u);
  EXPECT_EQ(by_vector.highlights[0].text, "…Then about pears.");
  EXPECT_TRUE(by_vector.highlights[0].marks.empty());
  // Words of the query are marked if the query can be parsed and the text has them.
  ask.query = "apples";
  EXPECT_EQ(answer_of(e, ask).hits.at(0).highlights.at(0).marks.size(), 1u);
  ask.query = "plums \"";
  EXPECT_EQ(answer_of(e, ask).hits.at(0).highlights.at(0).text, "…Then about pears.");
  ask.highlights = false;
  ask.values = false;
  auto bare = answer_of(e, ask).hits.at(0);
  EXPECT_TRUE(bare.highlights.empty());
  EXPECT_TRUE(bare.value.empty());
  EXPECT_EQ(by_vector.value.view(), text);
}

TEST(engine_search, says_which_part_of_a_request_is_wrong) {
  auto e = fruits();
  auto with = [](search_request ask, auto change) {
    change(ask);
    return ask;
  };
  auto text = text_ask_of("fruit");
  auto hybrid = hybrid_ask_of("fruit", {1, 0, 0, 0});
  EXPECT_EQ(fault_of(e, text), "");
  EXPECT_EQ(fault_of(e, text_ask_of("")), "q");
  EXPECT_EQ(fault_of(e, text_ask_of("\"fruit")), "q");
  EXPECT_EQ(fault_of(e, with(text, [](auto& a) { a.filter = "price<"; })), "filter");
  EXPECT_EQ(fault_of(e, with(hybrid, [](auto& a) { a.query = ""; })), "q");
  EXPECT_EQ(fault_of(e, with(hybrid, [](auto& a) { a.vector = {}; })), "vector");
  EXPECT_EQ(fault_of(e, semantic_ask_of({1, 0, 0})), "vector");
  EXPECT_EQ(fault_of(e, semantic_ask_of({1, 0, 0, std::nanf("")})), "vector");
  EXPECT_EQ(fault_of(e, semantic_ask_of({0, 0, 0, 0})), "vector");
}

TEST(engine_search, says_which_index_is_missing) {
  auto without_vectors = make_engine(plain_settings(0));
  EXPECT_EQ(fault_of(without_vectors, semantic_ask_of({1, 0, 0, 0})), "mode");
  EXPECT_EQ(fault_of(without_vectors, hybrid_ask_of("a", {1, 0, 0, 0})), "mode");
  EXPECT_EQ(fault_of(without_vectors, text_ask_of("a")), "");
  auto settings = plain_settings();
  settings.text.reset();
  auto without_text = make_engine(settings);
  put_text(without_text, "k", "a text", 1);
  put_embedding(without_text, "k", 1, {1, 0, 0, 0});
  EXPECT_EQ(fault_of(without_text, text_ask_of("a")), "mode");
  EXPECT_EQ(fault_of(without_text, hybrid_ask_of("a", {1, 0, 0, 0})), "mode");
  auto ask = semantic_ask_of({1, 0, 0, 0});
  ask.query = "a text";
  EXPECT_EQ(answer_of(without_text, ask).hits.at(0).highlights.at(0).text, "a text");
  ask.filter = "a=1";
  EXPECT_EQ(fault_of(without_text, ask), "filter");
  ask.filter = "";
  ask.facets = {{"a", 1}};
  EXPECT_EQ(fault_of(without_text, ask), "facets");
  settings.vectors->dimension = 0;
  EXPECT_FALSE(engine::make(settings).has_value());
}

TEST(engine_search, follows_revision_and_type_of_a_value_whose_bytes_stay) {
  auto e = make_engine();
  const blob value{R"(["word",true])"};
  std::uint64_t revision = 0;
  for (const auto type : {media_type::text, media_type::text, media_type::bytes, media_type::bytes,
                          media_type::json, media_type::json, media_type::text}) {
    e.put("k", value, type, revision_t{++revision});
    EXPECT_EQ(e.revision_of("k"), revision_t{revision});
    EXPECT_EQ(answer_of(e, text_ask_of("word")).total, type == media_type::bytes ? 0U : 1U);
    EXPECT_EQ(answer_of(e, text_ask_of("true")).total, type == media_type::text ? 1U : 0U);
  }
}

TEST(engine_search, holds_what_its_scope_covers) {
  auto settings = plain_settings();
  settings.scope.prefixes = {"docs/", "notes/"};
  settings.scope.value_bytes_max = 20;
  settings.scope.json_values = false;
  auto e = make_engine(settings);
  put_text(e, "docs/1", "word", 1);
  put_text(e, "notes/1", "word", 2);
  put_text(e, "other/1", "word", 3);
  put_text(e, "docs/long", "word word word word word", 4);
  put_json(e, "docs/json", R"({"a":"word"})", 5);
  EXPECT_EQ(keys_of(answer_of(e, text_ask_of("word"))), (keys{"docs/1", "notes/1"}));
  EXPECT_EQ(e.size().documents, 2u);
  put_text(e, "docs/1", "word word word word word", 6); // now too long for the scope
  EXPECT_EQ(keys_of(answer_of(e, text_ask_of("word"))), keys{"notes/1"});
}

} // namespace
} // namespace troupe::search::engine_search_tests
