// The text with the synonyms, and what they add to queries.

#include "search/words/plain_query.hpp"
#include "search/words/query_parser.hpp"
#include "search/words/synonyms.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::search::synonyms_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using type = query_node::type;

/// The tree as text: {typed|synonym|synonym}, and quotation marks around phrases.
std::string shown(const query_node& n) {
  std::string out;
  if (n.negated) out += "-";
  if (n.tag == type::word) return out + n.text;
  if (n.tag == type::prefix) return out + n.text + "*";
  if (n.tag == type::phrase) {
    for (auto& term : n.terms)
      out += (out.empty() ? "\"" : " ") + term;
    return out + "\"";
  }
  const char* const between = n.tag == type::all_of ? " " : "|";
  const char* const around = n.tag == type::synonyms ? "{}" : "()";
  out += around[0];
  for (auto& child : n.children)
    out += (&child == &n.children.front() ? "" : between) + shown(child);
  return out + around[1];
}

class synonyms_test : public testing::Test {
protected:
  std::vector<std::string> typed(const std::string& rules, const std::string& query) {
    auto words = read_plain(query, analyzer_).words;
    synonyms{rules, analyzer_}.add_to(words);
    std::vector<std::string> out;
    for (auto& word : words)
      out.push_back(shown(word));
    return out;
  }
  std::string parsed(const std::string& rules, const std::string& query) {
    auto tree = parse_query(query, analyzer_);
    synonyms{rules, analyzer_}.add_to(std::get<query_node>(tree));
    return shown(std::get<query_node>(tree));
  }
  std::vector<std::pair<std::size_t, std::string>> problems(const std::string& rules) {
    std::vector<std::pair<std::size_t, std::string>> out;
    const synonyms read{rules, analyzer_};
    for (auto& each : read.problems())
      out.emplace_back(each.line, each.detail);
    return out;
  }

  analyzer analyzer_ = analyzer::make({}).value();
};

TEST_F(synonyms_test, each_word_of_a_list_stands_for_all) {
  const auto* rules = "df, disk usage, storage\n";
  EXPECT_THAT(typed(rules, "df"), ElementsAre("{df|\"disk usag\"|storag}"));
  EXPECT_THAT(typed(rules, "my storage"), ElementsAre("my", "{storag|df|\"disk usag\"}"));
  EXPECT_THAT(typed(rules, "usage disk"), ElementsAre("usag", "disk"));
}

TEST_F(synonyms_test, several_words_have_them_together) {
  // (disk OR df) AND (usage OR df) is (disk AND usage) OR df.
  EXPECT_THAT(typed("df, disk usage, storage", "the disk usage"),
              ElementsAre("the", "{disk|df|storag}", "{usag|df|storag}"));
}

TEST_F(synonyms_test, an_arrow_leads_one_way) {
  const auto* rules = "usb stick, pendrive => flash drive, thumb drive";
  EXPECT_THAT(typed(rules, "pendrive"), ElementsAre("{pendriv|\"flash drive\"|\"thumb drive\"}"));
  EXPECT_THAT(typed(rules, "flash drive"), ElementsAre("flash", "drive"));
  EXPECT_THAT(typed(rules, "usb pendrive"), ElementsAre("usb", "{pendriv|\"flash drive\"|\"thumb drive\"}"));
}

TEST_F(synonyms_test, are_compared_as_the_language_has_them) {
  EXPECT_THAT(typed("Fahrr\u00E4der, bicycles", "BICYCLE"), ElementsAre("{bicycl|fahrrad}"));
  EXPECT_THAT(typed("\u65E5\u672C, japan", "\u65E5\u672C"), ElementsAre("{\"\u65E5 \u672C\"|japan}"));
  EXPECT_THAT(typed("\u65E5\u672C, japan", "\u65E5\u672C\u8A9E"), ElementsAre("\"\u65E5 \u672C \u8A9E\""));
}

TEST_F(synonyms_test, add_up_and_do_not_chain) {
  const auto* rules = "a1, b1\na1, c1\nc1, d1\na1, b1";
  EXPECT_THAT(typed(rules, "a1"), ElementsAre("{a1|b1|c1}"));
  EXPECT_THAT(typed(rules, "c1"), ElementsAre("{c1|a1|d1}"));
  EXPECT_THAT(typed("hot dog => sausage\ndog => hound", "hot dog"),
              ElementsAre("{hot|sausag}", "{dog|sausag|hound}"));
}

TEST_F(synonyms_test, comments_and_blank_lines_say_nothing) {
  const auto* rules = "# a, b\r\n\r\n  \t\n  # c\r\nc#, csharp\r\n";
  EXPECT_THAT(problems(rules), IsEmpty());
  EXPECT_THAT(typed(rules, "csharp"), ElementsAre("{csharp|c#}"));
  EXPECT_EQ((synonyms{rules, analyzer_}.rules()), 1U);
  EXPECT_EQ((synonyms{"", analyzer_}.rules()), 0U);
}

TEST_F(synonyms_test, are_read_as_editors_and_spreadsheets_save_them) {
  for (const auto* rules : {"a1, b1,\n", "a1, , b1", "a1,b1,,\r\n,,,\r\n", "a1, => b1,", "a1;b1;\n;;\n",
                            "a1\tb1", "\xEF\xBB\xBF# note\na1, b1", "# note\ra1, b1\r"}) {
    EXPECT_THAT(problems(rules), IsEmpty()) << rules;
    EXPECT_THAT(typed(rules, "a1"), ElementsAre("{a1|b1}")) << rules;
  }
}

TEST_F(synonyms_test, lines_that_cannot_be_read_are_named_and_left_out) {
  const std::pair<const char*, const char*> cases[] = {
      {"alone", "names no synonym"},
      {"same, Same", "names no synonym"},
      {"same => same", "names no synonym"},
      {"a1, ?!, b1", "a word is missing"},
      {"a1,", "names no synonym"},
      {"a1, caf\xE9", "not UTF-8"},
      {"a1 => ", "a word is missing"},
      {"=> b1", "a word is missing"},
      {"a1 => b1 => c1", "more than one =>"},
      {"a1, one two three four five six seven eight nine", "more than 8 words"},
  };
  for (auto [line, why] : cases) {
    const auto rules = "x1, y1\n" + std::string{line} + "\nx1, z1";
    EXPECT_THAT(problems(rules), ElementsAre(testing::Pair(2U, HasSubstr(why)))) << line;
    EXPECT_THAT(typed(rules, "x1 a1"), ElementsAre("{x1|y1|z1}", "a1")) << line;
  }
}

TEST_F(synonyms_test, are_bounded) {
  std::string line = "word";
  for (std::size_t i = 0; i < synonyms_of_word_max; ++i)
    line += ", w" + std::to_string(i);
  EXPECT_THAT(problems(line), IsEmpty());
  EXPECT_THAT(problems(line + ", more"), SizeIs(1));
  EXPECT_THAT(problems(line + "\nword, more"), ElementsAre(testing::Pair(2U, HasSubstr("more than 32"))));

  std::string many;
  for (std::size_t i = 0; i <= synonym_lines_max + 1; ++i)
    many += "a" + std::to_string(i) + ", b" + std::to_string(i) + "\n";
  EXPECT_THAT(problems(many),
              ElementsAre(testing::Pair(synonym_lines_max + 1, HasSubstr("all further lines"))));
  EXPECT_EQ((synonyms{many, analyzer_}.rules()), synonym_lines_max);
  EXPECT_EQ((synonyms{many, analyzer_}.dropped_lines()), 2U);

  const auto large = "a1, b1\nc1, d1 " + std::string(synonyms_bytes_max, ' ');
  EXPECT_THAT(problems(large), ElementsAre(testing::Pair(2U, HasSubstr("all further lines"))));
  EXPECT_THAT(typed(large, "a1 c1"), ElementsAre("{a1|b1}", "c1"));
}

TEST_F(synonyms_test, of_one_query_are_bounded) {
  std::string rules, query;
  for (int word = 0; word < 20; ++word) {
    const auto name = "word" + std::to_string(word);
    query += name + " ";
    rules += name;
    for (std::size_t i = 0; i < synonyms_of_word_max; ++i)
      rules += ", " + name + "s" + std::to_string(i);
    rules += "\n";
  }
  auto words = read_plain(query, analyzer_).words;
  synonyms{rules, analyzer_}.add_to(words);
  std::size_t added = 0;
  for (auto& word : words)
    if (word.tag == type::synonyms) added += word.children.size() - 1;
  EXPECT_EQ(added, synonyms_in_query_max);
}

TEST_F(synonyms_test, in_the_query_language_belong_to_plain_words) {
  const auto* rules = "df, disk usage, storage";
  EXPECT_EQ(parsed(rules, "df"), "{df|\"disk usag\"|storag}");
  EXPECT_EQ(parsed(rules, "linux disk usage"), "(linux {disk|df|storag} {usag|df|storag})");
  EXPECT_EQ(parsed(rules, "(a1 OR storage) b1"), "((a1|{storag|df|\"disk usag\"}) b1)");
  EXPECT_EQ(parsed(rules, "disk OR usage"), "(disk|usag)");
  EXPECT_EQ(parsed(rules, "\"df\""), "df");
  EXPECT_EQ(parsed(rules, "\"disk usage\""), "\"disk usag\"");
  EXPECT_EQ(parsed(rules, "disk \"usage\""), "(disk usag)");
  EXPECT_EQ(parsed(rules, "df*"), "df*");
  EXPECT_EQ(parsed(rules, "a1 -df"), "(a1 -df)");
  EXPECT_EQ(parsed(rules, "a1 -(df OR b1)"), "(a1 -(df|b1))");
  EXPECT_EQ(parsed(rules, "title:disk usage"), "(disk usag)") << "one in a field, the other anywhere";

  auto tree = std::get<query_node>(parse_query("title:df", analyzer_));
  synonyms{rules, analyzer_}.add_to(tree);
  ASSERT_EQ(tree.tag, type::synonyms);
  EXPECT_EQ(tree.field, "title");
  for (auto& child : tree.children)
    EXPECT_EQ(child.field, "title");
}

} // namespace
} // namespace troupe::search::synonyms_tests
