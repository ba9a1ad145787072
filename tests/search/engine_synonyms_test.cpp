// Synonyms in the engine: a value under the key that the settings name.

#include "engine_support.hpp"

#include <gmock/gmock.h>

namespace troupe::search::engine_synonyms_tests {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class engine_synonyms : public testing::Test {
protected:
  void SetUp() override {
    put("df", "df shows how full the file systems are");
    put("usage", "a graph of the disk usage");
    put("disk", "how to clean a disk");
    for (int i = 0; i < 30; ++i)
      put("other" + std::to_string(i), "something else entirely, number " + std::to_string(i));
  }
  void put(const std::string& key, const std::string& text) { put_text(engine_, key, text, ++revision_); }
  search_result ask(const std::string& query, search_syntax syntax = search_syntax::plain) {
    search_request request;
    request.query = query;
    request.syntax = syntax;
    return answer_of(engine_, request);
  }
  keys found(const std::string& query, search_syntax syntax = search_syntax::plain) {
    return keys_of(ask(query, syntax));
  }
  static engine_settings settings() {
    engine_settings s;
    s.scope.synonyms_key = "config/synonyms";
    return s;
  }
  static std::vector<std::string> marked(const search_hit& hit) {
    std::vector<std::string> out;
    for (auto& snippet : hit.highlights)
      for (auto [begin, end] : snippet.marks)
        out.push_back(snippet.text.substr(begin, end - begin));
    return out;
  }

  engine engine_ = make_engine(settings());
  std::uint64_t revision_ = 0;
};

TEST_F(engine_synonyms, follow_the_value) {
  EXPECT_THAT(found("df"), ElementsAre("df"));
  put("config/synonyms", "df, disk usage");
  EXPECT_THAT(found("df"), ElementsAre("df", "usage"));
  EXPECT_THAT(found("disk usage"), ElementsAre("usage", "df", "disk")) << "one of two words comes last";
  put("config/synonyms", "df, clean");
  EXPECT_THAT(found("df"), ElementsAre("df", "disk"));
  EXPECT_THAT(found("disk usage"), ElementsAre("usage", "disk"));
  engine_.erase("config/synonyms");
  EXPECT_THAT(found("df"), ElementsAre("df"));
  EXPECT_EQ(engine_.revision_of("config/synonyms"), std::nullopt);
}

TEST_F(engine_synonyms, are_not_searched_themselves) {
  put("config/synonyms", "df, xylophone");
  EXPECT_THAT(found("xylophone"), ElementsAre("df"));
  EXPECT_EQ(ask("*", search_syntax::query).total, 33U);
  EXPECT_EQ(engine_.size().documents, 33U);
  EXPECT_EQ(engine_.revision_of("config/synonyms"), revision_t{revision_});
}

TEST_F(engine_synonyms, rank_below_what_was_typed) {
  put("config/synonyms", "clean, tidy");
  for (int i = 0; i < 5; ++i)
    put("many" + std::to_string(i),
        "clean " + std::string(300, 'x') + " and much more about anything at all");
  put("rare", "tidy tidy tidy");
  EXPECT_EQ(found("clean").back(), "rare");
  EXPECT_EQ(found("clean").size(), 7U);
  EXPECT_EQ(found("tidy").front(), "rare");
}

TEST_F(engine_synonyms, leave_words_that_most_values_have_as_they_are) {
  EXPECT_EQ(ask("entirely pendrive").total, 30U) << "no value has the second word";
  EXPECT_THAT(found("flurb df"), ElementsAre("df"));
  const auto score = ask("flurb df").hits.front().score;
  put("config/synonyms", "usb stick, pendrive\ndf, entirely");
  EXPECT_EQ(ask("entirely pendrive").total, 31U) << "and \"entirely\" now finds df";
  EXPECT_THAT(found("flurb df"), ElementsAre("df")) << "the synonym says nothing about a value";
  EXPECT_GE(ask("flurb df").hits.front().score, score);
}

TEST_F(engine_synonyms, are_no_typing_mistakes) {
  put("receive", "receive, recess");
  EXPECT_THAT(ask("recieve").corrections, testing::SizeIs(1));
  put("config/synonyms", "recieve, df\nannual_report, usage");
  EXPECT_THAT(ask("recieve").corrections, IsEmpty());
  EXPECT_THAT(found("recieve"), ElementsAre("df"));
  EXPECT_THAT(found("annual_report"), ElementsAre("usage")) << "nor is it taken apart";
}

TEST_F(engine_synonyms, are_marked_and_explained) {
  put("config/synonyms", "space, disk usage");
  search_request request;
  request.query = "space";
  request.explain = true;
  const auto answer = answer_of(engine_, request);
  ASSERT_THAT(keys_of(answer), ElementsAre("usage"));
  EXPECT_THAT(marked(answer.hits[0]), ElementsAre("disk", "usage"));
  double sum = 0;
  for (auto& part : answer.hits[0].explanation->text)
    sum += part.score;
  EXPECT_DOUBLE_EQ(sum, answer.hits[0].score);
  EXPECT_EQ(answer.hits[0].explanation->text.at(0).term, "space | disk usag");
}

TEST_F(engine_synonyms, are_marked_as_they_are_now_in_later_pages) {
  search_request request;
  request.query = "df";
  search_hit hit;
  hit.value = blob{"disk usage"};
  std::size_t bytes = 1'000;
  engine_.add_highlights(request, hit, bytes, nullptr, kept_space());
  EXPECT_THAT(marked(hit), IsEmpty());
  put("config/synonyms", "df, disk usage");
  engine_.add_highlights(request, hit, bytes, nullptr, kept_space());
  EXPECT_THAT(marked(hit), ElementsAre("disk", "usage"));
}

TEST_F(engine_synonyms, of_the_last_word_leave_room_for_its_end) {
  put("config/synonyms", "dis, df");
  search_request request;
  request.query = "dis";
  request.as_you_type = true;
  EXPECT_THAT(keys_of(answer_of(engine_, request)), UnorderedElementsAre("df", "disk", "usage"));
}

TEST_F(engine_synonyms, are_used_by_the_query_language_and_not_by_filters) {
  put("config/synonyms", "df, disk usage");
  EXPECT_THAT(found("df", search_syntax::query), ElementsAre("df", "usage"));
  EXPECT_THAT(found("\"df\"", search_syntax::query), ElementsAre("df"));
  EXPECT_THAT(found("graph -df", search_syntax::query), ElementsAre("usage"));
  search_request request;
  request.query = "disk";
  request.filter = "\"df\"";
  EXPECT_THAT(keys_of(answer_of(engine_, request)), IsEmpty());
}

TEST_F(engine_synonyms, are_searched_in_the_fields_asked_for) {
  put("config/synonyms", "df, disk usage");
  put_json(engine_, "title", R"({"title":"disk usage","text":"nothing"})", ++revision_);
  put_json(engine_, "text", R"({"title":"nothing","text":"disk usage"})", ++revision_);
  EXPECT_THAT(found("title:df", search_syntax::query), ElementsAre("title"));
  search_request request;
  request.query = "df";
  request.fields = {"text"};
  EXPECT_THAT(keys_of(answer_of(engine_, request)), ElementsAre("text"));
}

TEST_F(engine_synonyms, of_a_common_word_do_not_make_it_enough) {
  put("config/synonyms", "something, anything");
  EXPECT_THAT(found("something graph"), ElementsAre("usage"));
}

TEST_F(engine_synonyms, that_cannot_be_read_are_counted) {
  put("config/synonyms", "df, disk usage\nalone\n");
  EXPECT_EQ(engine_.size().synonym_rules, 1U);
  EXPECT_EQ(engine_.size().synonym_problems, 1U);
  ASSERT_THAT(engine_.synonym_problems(), testing::SizeIs(1));
  EXPECT_EQ(engine_.synonym_problems()[0].line, 2U);
  put_json(engine_, "config/synonyms", R"({"df":1})", ++revision_);
  EXPECT_EQ(engine_.size().synonym_rules, 0U);
  EXPECT_THAT(engine_.synonym_problems(), testing::SizeIs(1));
  engine_.erase("config/synonyms");
  EXPECT_THAT(engine_.synonym_problems(), IsEmpty());
}

} // namespace
} // namespace troupe::search::engine_synonyms_tests
