// Words that people write in several ways. Both forms are stored, so that no typo is corrected.

#include "engine_support.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_words_tests {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

class engine_words : public testing::Test {
protected:
  /// Each text is its own key.
  void store(const std::vector<std::string>& texts, const std::string& language = "english") {
    engine_settings settings;
    settings.text->words.language = language;
    settings.scope.synonyms_key = "synonyms";
    engine_.emplace(make_engine(settings));
    for (const auto& text : texts)
      put_text(*engine_, text, text, ++revision_);
  }
  search_result ask(const std::string& query) {
    search_request request;
    request.query = query;
    request.highlights = true;
    return answer_of(*engine_, request);
  }
  keys found(const std::string& query) { return keys_of(ask(query)); }
  void expect_same_word(const std::string& one, const std::string& other,
                        const std::string& language = "english") {
    store({one, other, "unrelated"}, language);
    for (const auto& query : {one, other})
      EXPECT_THAT(found(query), UnorderedElementsAre(one, other)) << query;
  }
  /// Returns the marked parts of the text that a query finds.
  std::vector<std::string> marks(const std::string& text, const std::string& query) {
    store({text, query + " alone"});
    std::vector<std::string> out;
    for (const auto& hit : ask(query).hits)
      for (const auto& snippet : hit.highlights)
        for (const auto& [begin, end] : snippet.marks)
          if (hit.key == text) out.push_back(snippet.text.substr(begin, end - begin));
    return out;
  }

  std::optional<engine> engine_;
  std::uint64_t revision_ = 0;
};

TEST_F(engine_words, plurals_of_abbreviations_and_of_words_in_u_and_s_find_their_singulars) {
  for (const auto& [one, many] : {std::pair{"TV", "TVs"},
                                  {"SSD", "SSDs"},
                                  {"CPU", "cpus"},
                                  {"APU", "APUs"},
                                  {"menu", "menus"},
                                  {"emu", "emus"},
                                  {"lens", "lenses"},
                                  {"bus", "buses"},
                                  {"canvas", "canvases"}})
    expect_same_word(one, many);
  store({"GP", "GPS", "http", "https", "ha", "has"});
  for (const std::string word : {"GPS", "https", "has"})
    EXPECT_THAT(found(word), ElementsAre(word));
}

TEST_F(engine_words, emoji_are_found_in_any_presentation_and_skin_tone) {
  expect_same_word("\u2764\uFE0F", "\u2764");
  expect_same_word("\u26A0\uFE0F", "\u26A0");
  expect_same_word("👍🏽", "👍");
}

TEST_F(engine_words, persian_letters_and_digits_are_those_of_other_keyboards) {
  expect_same_word("\u06A9\u06CC\u0641", "\u0643\u064A\u0641", "arabic");
  expect_same_word("\u06F1\u06F4\u06F0", "140", "arabic");
  expect_same_word("\u06F1\u06F4\u06F0", "\u0661\u0664\u0660", "arabic");
}

TEST_F(engine_words, fractions_and_sizes_are_found_as_they_are_typed) {
  expect_same_word("½ inch", "1/2 inch");
  expect_same_word("120×170", "120x170");
  EXPECT_THAT(marks("a ½ inch pipe", "1/2"), ElementsAre("½"));
  EXPECT_THAT(marks("rug 120×170", "170"), ElementsAre("170"));
}

TEST_F(engine_words, numbers_of_a_list_and_foreign_words_in_korean_are_found_alone) {
  EXPECT_THAT(marks("sizes 38,40,42", "40"), ElementsAre("40"));
  EXPECT_THAT(marks("Python을 배운다", "python"), ElementsAre("Python"));
  EXPECT_THAT(marks("2024년에", "2024"), ElementsAre("2024"));
  EXPECT_THAT(marks("1,400,000 people for 38,40 each", "400"), ElementsAre());
}

TEST_F(engine_words, synonyms_with_signs_find_only_what_is_meant) {
  store({"vitamin C", "modern C++", "a cpp file", "C# in depth", "a fishing net", "the .NET runtime",
         "ASP.NET"});
  put_text(*engine_, "synonyms", "cpp, C++\ndotnet, .NET\n", ++revision_);
  for (const auto* query : {"cpp", "c++"})
    EXPECT_THAT(found(query), UnorderedElementsAre("modern C++", "a cpp file"));
  EXPECT_THAT(found("c"), ElementsAre("vitamin C"));
  EXPECT_THAT(found("dotnet"), UnorderedElementsAre("the .NET runtime", "ASP.NET"));
  EXPECT_THAT(found("net"), UnorderedElementsAre("a fishing net", "the .NET runtime", "ASP.NET"));
}

} // namespace
} // namespace troupe::search::engine_words_tests
