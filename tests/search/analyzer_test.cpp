#include "search/words/analyzer.hpp"

#include "base/utf8.hpp"
#include "search/words/english_plurals.hpp"
#include "tests/search/analysis_support.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <libstemmer.h>

namespace troupe::search::analyzer_tests {
namespace {

using list = std::vector<std::string>;

list terms(analyzer& a, std::string_view text) {
  std::vector<token> tokens;
  a.analyze(text, tokens);
  list out;
  for (const auto& t : tokens)
    out.emplace_back(t.term);
  return out;
}

TEST(analyzer, folds_case_and_compatibility_forms) {
  auto a = make_analyzer({"none", false});
  EXPECT_EQ(terms(a, "HELLO World"), (list{"hello", "world"}));
  EXPECT_EQ(terms(a, "Stra\u00DFe STRASSE"), (list{"strasse", "strasse"}));
  EXPECT_EQ(terms(a, "\uFF23\uFF21\uFF34 cat"), (list{"cat", "cat"}));
  EXPECT_EQ(terms(a, "\u00C9t\u00E9 E\u0301te\u0301"), (list{"\u00E9t\u00E9", "\u00E9t\u00E9"}));
  EXPECT_EQ(terms(a, "\uFB01ne \u2460"), (list{"fine", "1"}));
  EXPECT_EQ(terms(a, "\u039F\u0394\u039F\u03A3 \u03BF\u03B4\u03BF\u03C2"),
            (list{"\u03BF\u03B4\u03BF\u03C3", "\u03BF\u03B4\u03BF\u03C3"}));
  EXPECT_EQ(terms(a, "don\u2019t DON'T"), (list{"don't", "don't"}));
  EXPECT_EQ(terms(a, "soft\u00ADhyphen"), list{"softhyphen"});
}

TEST(analyzer, stems_by_language) {
  auto english = make_analyzer();
  EXPECT_EQ(terms(english, "Greetings greeted connections happily dog's"),
            (list{"greet", "greet", "connect", "happili", "dog"}));
  auto german = make_analyzer({"german", false});
  EXPECT_EQ(terms(german, "H\u00E4user Haus"), (list{"haus", "haus"}));
  auto russian = make_analyzer({"russian", false});
  EXPECT_EQ(terms(russian, "\u043A\u043D\u0438\u0433\u0438"), list{"\u043A\u043D\u0438\u0433"});
  auto none = make_analyzer({"none", false});
  EXPECT_EQ(terms(none, "greetings"), list{"greetings"});
}

TEST(analyzer, leaves_out_what_people_do) {
  auto english = make_analyzer();
  EXPECT_EQ(terms(english, "Caf\u00E9 cafe \u0153uvre na\u00EFve"), (list{"cafe", "cafe", "oeuvr", "naiv"}));
  EXPECT_EQ(terms(english, "\u0439"), list{"\u0439"}) << "a letter of its own";
  auto french = make_analyzer({"french", false});
  EXPECT_EQ(terms(french, "l'avion L\u2019avion avion d'\u00E9t\u00E9 ete"),
            (list{"avion", "avion", "avion", "ete", "ete"}));
  EXPECT_EQ(terms(french, "br\u00FBl\u00E9e"), terms(french, "brulee"));
  auto short_name = make_analyzer({"fr", false});
  EXPECT_EQ(terms(short_name, "l'\u00E9t\u00E9"), terms(french, "ete"));
  EXPECT_EQ(terms(french, "aujourd'hui"), list{"aujourd'hui"});
  auto swedish = make_analyzer({"swedish", false});
  EXPECT_NE(terms(swedish, "h\u00E5r"), terms(swedish, "har"));
  auto exact = make_analyzer({"english", false, false});
  EXPECT_NE(terms(exact, "caf\u00E9"), terms(exact, "cafe"));
}

TEST(analyzer, refuses_a_language_it_does_not_know) {
  for (const std::string language : {"klingon", "", "English", "none "}) {
    auto made = analyzer::make({language, false});
    ASSERT_FALSE(made) << language;
    EXPECT_EQ(made.error().code, errc::invalid_argument);
    EXPECT_NE(made.error().detail.find("\"" + language + "\""), std::string::npos);
  }
  EXPECT_FALSE(analyzer::make({std::string("english\0", 8), false}));
}

TEST(analyzer, says_where_each_word_stands) {
  auto a = make_analyzer();
  std::vector<token> tokens;
  const std::string text = " The caf\u00E9s, r\u00E9sum\u00E9-writing!";
  a.analyze(text, tokens);
  ASSERT_EQ(tokens.size(), 4U);
  const list expected{"The", "caf\u00E9s", "r\u00E9sum\u00E9", "writing"};
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    EXPECT_EQ(tokens[i].position, i);
    EXPECT_EQ(text.substr(tokens[i].begin, tokens[i].end - tokens[i].begin), expected[i]);
  }
}

TEST(analyzer, leaves_stop_words_out_and_keeps_their_gaps) {
  auto a = make_analyzer({"english", true});
  for (int round = 0; round < 2; ++round) { // the second time from the cache
    std::vector<token> tokens;
    a.analyze_query("The cat IS on the mat, not here", tokens);
    ASSERT_EQ(tokens.size(), 4U);
    EXPECT_EQ(tokens[0].term, "cat");
    EXPECT_EQ(tokens[0].position, 1U);
    EXPECT_EQ(tokens[1].term, "mat");
    EXPECT_EQ(tokens[1].position, 5U);
    EXPECT_EQ(tokens[2].term, "not");
    EXPECT_EQ(tokens[3].position, 7U);
    a.analyze("The cat", tokens);
    EXPECT_EQ(tokens.size(), 2U) << "texts keep them";
  }
  EXPECT_EQ(a.fold("The"), "the");
  auto german = make_analyzer({"german", true});
  EXPECT_EQ(terms(german, "the").size(), 1U);
}

TEST(analyzer, cuts_what_is_too_long_between_code_points) {
  auto a = make_analyzer({"none", false});
  EXPECT_EQ(terms(a, std::string(1'000, 'X')), list{std::string(term_bytes_max, 'x')});
  std::string wide;
  for (int i = 0; i < 500; ++i)
    wide += "\u20AC\u0416";
  for (const auto& t : terms(a, wide)) {
    EXPECT_LE(t.size(), term_bytes_max);
    EXPECT_TRUE(is_utf8(t));
  }
  auto english = make_analyzer();
  EXPECT_EQ(terms(english, std::string(63, 'x') + "ings").front().size(), term_bytes_max);
}

TEST(analyzer, folds_one_word_and_nothing_else) {
  auto a = make_analyzer();
  EXPECT_EQ(a.fold("  Greetings! "), "greetings");
  EXPECT_EQ(a.fold("two words"), "");
  EXPECT_EQ(a.fold("?!"), "");
  EXPECT_EQ(a.fold(""), "");
  EXPECT_EQ(a.fold("\u00C9TAT"), "etat");
  EXPECT_EQ(a.stem("greetings"), "greet");
  EXPECT_EQ(a.stem(""), "");
}

TEST(analyzer, gives_the_stems_of_libstemmer_whatever_the_cache_holds) {
  dice d{33};
  auto a = make_analyzer();
  auto* stemmer = sb_stemmer_new("english", "UTF_8");
  const auto lists = lists_of_language("english");
  const list ends{"", "s", "ing", "ed", "ness", "ational", "ly", "ies", "'s", "ization"};
  for (int round = 0; round < 400; ++round) {
    std::string text;
    list expected;
    for (int n = 0; n < 100; ++n) {
      std::string word(1, static_cast<char>('a' + d.below(26)));
      for (auto size = d.below(d.below(10) == 0 ? 20 : 6); size > 0; --size)
        word += static_cast<char>('a' + d.below(6));
      word += ends[d.below(ends.size())];
      const auto* stem = sb_stemmer_stem(stemmer, reinterpret_cast<const sb_symbol*>(word.data()),
                                         static_cast<int>(word.size()));
      const std::string_view made{reinterpret_cast<const char*>(stem),
                                  static_cast<std::size_t>(sb_stemmer_length(stemmer))};
      expected.emplace_back(with_english_plural(word, made, lists.words));
      text += word + " ";
    }
    ASSERT_EQ(terms(a, text), expected) << text;
  }
  sb_stemmer_delete(stemmer);
}

TEST(analyzer, keeps_all_terms_of_a_large_text) {
  auto a = make_analyzer();
  std::string text;
  for (int i = 0; i < 300'000; ++i)
    text += "word" + std::to_string(i) + " ";
  for (int round = 0; round < 2; ++round) {
    const auto all = terms(a, text);
    ASSERT_EQ(all.size(), 300'000U);
    EXPECT_EQ(all.front(), "word0");
    EXPECT_EQ(all.back(), "word299999");
    EXPECT_EQ(terms(a, "small"), list{"small"});
  }
}

TEST(analyzer, survives_any_bytes_and_keeps_order) {
  dice d{34};
  auto a = make_analyzer({"english", true});
  std::vector<token> tokens;
  for (int round = 0; round < 3'000; ++round) {
    const auto text = random_bytes(d, d.below(200), "abc '.\xC3\xA9\xE2\x80\x99\xF0\x9F\x98\x80 ");
    a.analyze(text, tokens);
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      const bool is_denominator = i > 0 && tokens[i].begin == tokens[i - 1].end; // as of the fraction ½
      ASSERT_LT(tokens[i].begin, tokens[i].end + (is_denominator ? 1 : 0));
      ASSERT_LE(tokens[i].end, text.size());
      ASSERT_FALSE(tokens[i].term.empty());
      ASSERT_TRUE(is_utf8(tokens[i].term));
      if (i > 0) {
        ASSERT_LE(tokens[i - 1].end, tokens[i].begin);
        ASSERT_LT(tokens[i - 1].position, tokens[i].position);
      }
    }
  }
}

} // namespace
} // namespace troupe::search::analyzer_tests
