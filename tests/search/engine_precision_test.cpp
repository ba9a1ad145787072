// Plain queries find what was meant, and nothing else.

#include "catalog_support.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_precision_tests {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

void add_texts(store& s, const std::string& name, const std::string& language, keys texts) {
  for (auto& text : texts)
    text.insert(0, R"({"t":")").append("\"}");
  s.add_collection(name, {.prefix = {}, .language = language}, texts);
}

store shop_of(const std::string& language, keys texts) {
  store s;
  add_texts(s, "c", language, std::move(texts));
  return s;
}

keys while_typing(const store& s, const std::string& query) {
  return keys_of(s.answer(plain_ask_of(query, true)));
}

TEST(precision, stop_words_make_no_partial_match_and_are_not_marked) {
  const auto s = shop_of("english", {"pan", "a big steel pan with a lid", "a lamp", "The Who", "the sofa",
                                     "cook without gas", "rug", "mat", "bed", "cup"});
  const auto found = s.answer(plain_ask_of("a pan"));
  EXPECT_THAT(keys_of(found), ElementsAre("c/1", "c/0")) << "all words still come first";
  EXPECT_THAT(marked_in(found.hits.at(0)), ElementsAre("pan"));
  EXPECT_THAT(s.find("a zzqqxx"), IsEmpty());
  const auto band = s.answer(plain_ask_of("the who"));
  EXPECT_THAT(keys_of(band), ElementsAre("c/3"));
  EXPECT_THAT(marked_in(band.hits.at(0)), ElementsAre("The", "Who"));
  EXPECT_THAT(marked_in(s.answer(text_ask_of("\"with a lid\"")).hits.at(0)), ElementsAre("with", "a", "lid"));
  const auto typing = s.answer(plain_ask_of("cook with", true));
  EXPECT_THAT(keys_of(typing), ElementsAre("c/5"));
  EXPECT_THAT(marked_in(typing.hits.at(0)), ElementsAre("cook"));

  const auto german = shop_of("german", {"Pfanne", "eine Lampe für alle", "Bett", "Tisch"});
  EXPECT_THAT(german.find("eine Pfanne für"), ElementsAre("c/0"));
}

TEST(precision, a_word_that_only_resembles_a_stop_word_is_none) {
  EXPECT_THAT(shop_of("spanish", {"té verde", "casa", "mesa"}).find("té rojo"), ElementsAre("c/0"));
  EXPECT_THAT(shop_of("french", {"robe été", "mur", "sol"}).find("été indien"), ElementsAre("c/0"));
}

TEST(precision, a_short_or_stop_word_prefix_makes_no_partial_match) {
  const auto s = shop_of("english", {"pan", "wool", "rug with fringe", "lid", "mat", "bed"});
  for (const auto* query : {"pan w", "pan wi", "pan wit", "pan with", "pan with l"})
    EXPECT_THAT(while_typing(s, query), ElementsAre("c/0")) << query;
  EXPECT_THAT(while_typing(s, "pan with lid"), UnorderedElementsAre("c/0", "c/3"));
  EXPECT_THAT(while_typing(s, "a p"), ElementsAre("c/0"));
}

TEST(precision, the_word_that_a_typed_prefix_matches_is_highlighted) {
  const auto marked = [](const char* language, const char* value, const char* typed) {
    return marked_in(shop_of(language, {value}).answer(plain_ask_of(typed, true)).hits.at(0));
  };
  EXPECT_THAT(marked("english", "XMLParser", "pars"), ElementsAre("Parser"));
  EXPECT_THAT(marked("english", "snake_case", "cas"), ElementsAre("case"));
  EXPECT_THAT(marked("turkish", "IPHONE", "iph"), ElementsAre("IPHONE"));
}

TEST(precision, words_that_make_no_partial_match_are_marked_too) {
  const auto s = shop_of("english", {"Red Bull", "red wine", "red hat", "blue hat"});
  EXPECT_THAT(marked_in(s.answer(plain_ask_of("red bu", true)).hits.at(0)), ElementsAre("Red", "Bull"));
  EXPECT_THAT(marked_in(s.answer(plain_ask_of("red wine")).hits.at(0)), ElementsAre("red", "wine"));
}

TEST(precision, american_and_british_spellings_find_each_other) {
  for (const auto& [american, british] : {std::pair{"gray", "grey"},
                                          {"aluminum", "aluminium"},
                                          {"color", "colour"},
                                          {"theater", "theatre"},
                                          {"tire", "tyre"},
                                          {"organizer", "organiser"},
                                          {"pajamas", "pyjamas"},
                                          {"yogurt", "yoghurt"},
                                          {"mold", "mould"},
                                          {"liter", "litre"},
                                          {"jewelry", "jewellery"},
                                          {"cozy", "cosy"},
                                          {"sulfur", "sulphur"},
                                          {"mustache", "moustache"},
                                          {"anesthetic", "anaesthetic"},
                                          {"maneuver", "manoeuvre"},
                                          {"plow", "plough"},
                                          {"airplane", "aeroplane"}}) {
    EXPECT_THAT(shop_of("english", {british, "colon"}).find(american), ElementsAre("c/0")) << american;
    EXPECT_THAT(shop_of("english", {american}).find(british), ElementsAre("c/0")) << british;
  }
  for (const auto* typed : {"jewell", "jewelle", "jeweller"})
    EXPECT_THAT(while_typing(shop_of("english", {"jewelry"}), typed), ElementsAre("c/0")) << typed;
  EXPECT_THAT(while_typing(shop_of("english", {"favourite"}), "favor"), ElementsAre("c/0"));
  EXPECT_THAT(while_typing(shop_of("english", {"favorite"}), "favour"), ElementsAre("c/0"));
}

TEST(precision, a_correct_word_is_a_typo_only_if_a_neighbour_confirms_it) {
  const auto s = shop_of("english", {"king blanket", "steel pot, easy to care for", "Harry Potter", "hello",
                                     "Lord of the Rings", "wake light"});
  for (const auto* query : {"ring blue", "chocolate cake recipe", "carry", "wing"})
    EXPECT_THAT(s.answer(plain_ask_of(query)).corrections, IsEmpty()) << query;
  EXPECT_THAT(while_typing(s, "wing"), IsEmpty());
  EXPECT_THAT(while_typing(s, "carry"), IsEmpty());
  EXPECT_THAT(s.answer(plain_ask_of("steel cake")).corrections, IsEmpty())
      << "both are in one value, but apart";
  for (const auto* query : {"carry potter", "potter carry"})
    EXPECT_THAT(s.answer(plain_ask_of(query)).corrections,
                ElementsAre(search_correction{"carry", {"harry"}}));
  EXPECT_THAT(s.answer(plain_ask_of("lord of the rinks")).corrections,
              ElementsAre(search_correction{"rinks", {"rings"}}));
  EXPECT_THAT(s.find("helo"), ElementsAre("c/3"));
  EXPECT_THAT(while_typing(s, "helo"), ElementsAre("c/3"));

  const auto german = shop_of("german", {"Bein"});
  EXPECT_THAT(german.find("Wein"), IsEmpty());
  EXPECT_THAT(german.find("Bien"), ElementsAre("c/0"));
}

TEST(precision, a_word_that_one_searched_collection_has_is_corrected_in_none) {
  store s;
  add_texts(s, "a", "none", {"copper wire", "pine shelf"});
  add_texts(s, "b", "none", {"red wine"});
  auto asked = plain_ask_of("wine");
  asked.sort = "price";
  EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre("b/0"));
  EXPECT_THAT(s.find("wine", "a"), UnorderedElementsAre("a/0", "a/1"));
  const key_ranges only_a{{"a/"}};
  EXPECT_EQ(s.answer(asked, &only_a).total, 2U) << "what the user may not read decides nothing";

  asked = plain_ask_of("copper wine");
  search_hit later_page{"a/0", {}, media_type::json, blob{s.values.at("a/0").json}, 0, {}, {}};
  auto bytes = highlight_bytes_max;
  add_highlights(s.index, asked, later_page, bytes, nullptr, kept_space());
  EXPECT_THAT(marked_in(later_page), ElementsAre("copper"));
}

TEST(precision, the_filter_of_a_facet_finds_what_it_has_counted) {
  keys records;
  for (int i = 0; i < 40; ++i)
    records.push_back(i < 2    ? R"({"t":"red shoes","brand":"x"})"
                      : i < 12 ? R"({"t":"red shoes","brand":"y"})"
                      : i < 17 ? R"({"t":"red hat","brand":"x"})"
                               : R"({"t":"sock","brand":"z"})");
  for (const bool merged : {false, true}) {
    store s;
    s.add_collection("a", {}, records);
    if (merged) s.add_collection("b", {}, {R"({"t":"red cap","brand":"x"})"});
    auto asked = plain_ask_of("red shoes");
    asked.filter = "brand=x";
    EXPECT_EQ(s.answer(asked).total, 2U);
    asked.fill = 10;
    EXPECT_EQ(s.answer(asked).total, merged ? 8U : 7U);
    asked.fill_before_filter = true;
    EXPECT_EQ(s.answer(asked).total, 2U);
  }
}

TEST(precision, stems_are_found_with_accents_and_without) {
  const auto s = shop_of("spanish", {"habitaciones dobles", "habitación doble", "habitacion doble", "casa"});
  for (const auto* query : {"habitación", "habitacion", "HABITACIONES"}) {
    const auto found = s.answer(plain_ask_of(query));
    EXPECT_THAT(keys_of(found), UnorderedElementsAre("c/0", "c/1", "c/2")) << query;
    EXPECT_THAT(found.corrections, IsEmpty());
    for (const auto& hit : found.hits)
      EXPECT_EQ(marked_in(hit).size(), 1U);
  }
  auto with_rule = shop_of("spanish", {"habitaciones", "cuarto", "habitación"});
  with_rule.change(
      "c", collection_settings{.prefix = "c/", .language = "spanish", .synonyms = {"habitación, cuarto"}});
  for (const auto* query : {"cuarto", "habitación", "habitaciones"})
    EXPECT_THAT(with_rule.find(query), UnorderedElementsAre("c/0", "c/1", "c/2")) << query;

  const auto french = shop_of("french", {"nationalités étrangères", "nationalite etrangere", "national"});
  const auto phrase = french.answer(text_ask_of("\"nationalité étrangère\""));
  EXPECT_THAT(keys_of(phrase), UnorderedElementsAre("c/0", "c/1"));
  EXPECT_EQ(marked_in(phrase.hits.at(1)).size(), 2U);
}

TEST(precision, case_and_folding_follow_the_language) {
  const auto turkish = shop_of("turkish", {"IŞIK", "İSTANBUL", "KIRMIZI", "kir"});
  for (const auto& [query, key] : {std::pair{"ışık", "c/0"}, {"istanbul", "c/1"}, {"kırmızı", "c/2"}}) {
    EXPECT_THAT(keys_of(turkish.answer(text_ask_of(query))), ElementsAre(key)) << query;
  }
  EXPECT_THAT(while_typing(turkish, "kır"), ElementsAre("c/2"));
  for (const auto* query : {"Ist", "ISTA", "Istanbul"})
    EXPECT_THAT(while_typing(turkish, query), ElementsAre("c/1")) << query;
  const auto names = shop_of("turkish", {"IPHONE", "iPhone"});
  for (const auto* query : {"iphone", "IPHONE", "iph*", "IPH*"})
    EXPECT_EQ(names.answer(text_ask_of(query)).total, 2U) << query;

  const auto german = shop_of("german", {"Müller", "Mueller", "Bauer", "Baur"});
  for (const auto* query : {"mueller", "müller", "mul*", "mül*", "muel*"})
    EXPECT_THAT(keys_of(german.answer(text_ask_of(query))), UnorderedElementsAre("c/0", "c/1")) << query;
  for (const auto* query : {"mu", "mue", "mul", "mül", "muel", "muelle"})
    EXPECT_THAT(while_typing(german, query), UnorderedElementsAre("c/0", "c/1")) << query;
  EXPECT_THAT(keys_of(german.answer(text_ask_of("bauer"))), ElementsAre("c/2"));

  auto settings = plain_settings(0);
  settings.text->words = {.language = "german", .fold_accents = false};
  auto strict = make_engine(settings);
  put_text(strict, "k", "Müller", 1);
  EXPECT_EQ(answer_of(strict, text_ask_of("mueller OR mul*")).total, 0U);
}

TEST(precision, every_typed_prefix_of_a_query_finds_what_the_whole_query_finds) {
  auto s = shop_of("english", {"Red Bull", "AB-1234-XY", "cd5678zz", "mother-in-law", "redbird", "run",
                               "torch", "red hat, bull terrier", "EF-12-34", "T-shirt"});
  s.change("c",
           collection_settings{.prefix = "c/", .language = "english", .synonyms = {"flashlight, torch"}});
  for (const auto& [whole, key] : {std::pair<std::string, std::string>{"redbull", "c/0"},
                                   {"ab1234xy", "c/1"},
                                   {"CD-5678-ZZ", "c/2"},
                                   {"motherinlaw", "c/3"},
                                   {"running", "c/5"},
                                   {"flashlight", "c/6"},
                                   {"ef1234", "c/8"},
                                   {"tshirt", "c/9"}}) {
    auto asked = plain_ask_of(whole);
    asked.fill = 0;
    EXPECT_THAT(keys_of(s.answer(asked)), ElementsAre(key)) << whole;
    for (std::size_t size = 3; size <= whole.size(); ++size) {
      asked.query = whole.substr(0, size);
      asked.as_you_type = true;
      if (asked.query.ends_with('-')) continue;
      EXPECT_THAT(keys_of(s.answer(asked)), Contains(key)) << asked.query;
    }
  }
  const auto found = s.answer(plain_ask_of("redbu", true));
  EXPECT_THAT(keys_of(found), ElementsAre("c/0"));
  EXPECT_THAT(marked_in(found.hits.at(0)), ElementsAre("Red", "Bull"));
}

TEST(precision, cached_completions_reflect_later_writes_and_deletions) {
  keys words;
  for (int i = 0; i < 200; ++i)
    words.push_back("w" + std::to_string(i));
  auto s = shop_of("none", words);
  const auto total = [&] { return s.answer(plain_ask_of("w", true)).total; };
  EXPECT_EQ(total(), 200U);
  s.put("c/0", R"({"t":"wx"})");
  EXPECT_EQ(total(), 200U);
  s.erase("c/1");
  EXPECT_EQ(total(), 199U);
}

TEST(precision, ties_are_in_the_order_of_the_keys_however_they_were_written) {
  auto s = shop_of("none", {"w", "w", "w", "w"});
  const auto first_two = [&] {
    auto asked = plain_ask_of("w");
    asked.limit = 2;
    return keys_of(s.answer(asked));
  };
  s.put("c/00", R"({"t":"w"})");
  EXPECT_THAT(first_two(), ElementsAre("c/0", "c/00"));
  s.erase("c/0");
  s.put("c/9", R"({"t":"w"})");
  EXPECT_THAT(first_two(), ElementsAre("c/00", "c/1"));
}

TEST(precision, the_shortest_values_come_first_also_among_long_ones) {
  for (const std::size_t shortest : {2U, 250U, 300U}) {
    keys texts;
    for (std::size_t i = 0; i < 200; ++i) {
      texts.push_back("w" + std::to_string(i));
      for (auto words = shortest + (199 - i) / 8; words > 1; --words)
        texts.back() += " x";
    }
    auto asked = plain_ask_of("w", true);
    asked.limit = 2;
    EXPECT_THAT(keys_of(shop_of("none", texts).answer(asked)), ElementsAre("c/192", "c/193")) << shortest;
  }
}

TEST(precision, warnings_name_fields_that_a_collection_does_not_search) {
  store s;
  const keys records{R"({"title":"lamp","brand":"acme","author":{"name":"Jane"}})"};
  s.add_collection("a", {.prefix = {}, .fields = {"titel", "author"}}, records);
  s.add_collection("b", {.prefix = {}, .fields = {"title"}}, records);
  const auto complaints =
      UnorderedElementsAre(HasSubstr(R"("author"; name the fields inside it, such as "author.name")"),
                           HasSubstr(R"("titel"; did you mean "title"?)"));
  EXPECT_THAT(s.answer(plain_ask_of("lamp")).warnings, complaints);
  EXPECT_THAT(list_collections(s.index, {"a"}, key_ranges{{""}}, true).collections.at(0).warnings,
              complaints);
  const key_ranges only_b{{"b/"}};
  EXPECT_THAT(s.answer(plain_ask_of("lamp"), &only_b).warnings, IsEmpty());

  auto by_fields = plain_ask_of("acme");
  by_fields.fields = {"brand"};
  for (const auto& asked : {plain_ask_of("brand:acme"), by_fields})
    EXPECT_THAT(s.answer(asked, &only_b).warnings,
                ElementsAre(HasSubstr(R"(collection b, the words of "brand" are not searched; add it)")));
}

TEST(precision, the_range_of_a_facet_has_all_digits) {
  store s;
  s.add_collection("a", {}, {R"({"n":9007199254740993})", R"({"n":18446744073709551613})"});
  s.add_collection("b", {}, {R"({"n":9007199254740995})", R"({"n":18446744073709551615})"});
  auto asked = plain_ask_of("*");
  asked.facets = {{"n", 1}};
  const auto range = s.answer(asked).facet_stats.at(0);
  EXPECT_EQ(range.min_text() + " " + range.max_text(), "9007199254740993 18446744073709551615");
  EXPECT_EQ(range.min, 9007199254740992.0);
}

TEST(precision, the_automatic_similarity_threshold_depends_only_on_readable_vectors) {
  auto e = make_engine(plain_settings(16));
  for (std::uint64_t i = 0; i < 40; ++i) {
    // Twelve readable topics that share nothing, beside hidden values that are all alike.
    std::vector<float> vector(16);
    vector[i < 12 ? i : 15] = 1;
    const auto key = (i < 12 ? "a/" : "b/") + std::to_string(i);
    vector[14] = 0.5;
    put_text(e, key, "x", i + 1);
    put_embedding(e, key, i + 1, vector);
  }
  const key_ranges readable{{"a/"}};
  const auto total_for = [&](std::size_t topic, float strength, const key_ranges* keys) {
    std::vector<float> vector(16);
    vector[13] = 1;
    vector[topic] = strength;
    auto asked = semantic_ask_of(vector);
    asked.auto_similarity = true;
    return e.search(asked, keys).total;
  };
  EXPECT_EQ(total_for(3, 1, &readable), 1U);
  EXPECT_EQ(total_for(3, 0.1F, &readable), 0U);
  EXPECT_EQ(total_for(3, 1, nullptr), 0U);
}

} // namespace
} // namespace troupe::search::engine_precision_tests
