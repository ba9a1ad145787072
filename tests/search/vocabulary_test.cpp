// Every language beside the vocabulary that Snowball publishes for it (Debian's snowball-data).

#include "search/words/analyzer.hpp"
#include "search/words/word_lists.hpp"

#include <cstring>
#include <filesystem>
#include <gtest/gtest.h>
#include <libstemmer.h>
#include <map>
#include <zlib.h>

namespace troupe::search::vocabulary_tests {
namespace {

constexpr std::size_t words_max = 50'000;

/// Returns the first `words_max` lines of a file, which may be compressed.
std::vector<std::string> lines_of(const std::string& path) {
  auto* file = gzopen((std::filesystem::exists(path) ? path : path + ".gz").c_str(), "r");
  std::vector<std::string> lines;
  for (char line[1'024]; lines.size() < words_max && gzgets(file, line, sizeof line) != nullptr;)
    lines.emplace_back(line, std::strcspn(line, "\n"));
  gzclose(file);
  return lines;
}

/// Words with one stem have to find each other.
TEST(vocabulary, words_with_the_same_published_stem_share_a_term) {
  for (const char* const* language = sb_stemmer_list(); *language != nullptr; ++language) {
    const auto directory = std::string{"/usr/share/snowball/data/"} + *language;
    const auto words = lines_of(directory + "/voc.txt"), stems = lines_of(directory + "/output.txt");
    ASSERT_EQ(words.size(), stems.size()) << directory;
    auto analysis = analyzer::make({.language = *language}).value();
    std::map<std::string, std::pair<std::string, std::string>> first_terms;
    std::vector<token> tokens;
    std::vector<std::string> missed;
    std::size_t read = 0;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const auto &word = words[i], &stem = stems[i];
      analysis.analyze(word, tokens);
      if (tokens.size() != 1 || stem.empty() || word.size() > term_bytes_max ||
          word.find('\'') != std::string::npos)
        continue;
      if (word == "lens" && *language == std::string_view{"english"}) continue; // is no plural of "Len"
      ++read;
      const auto& t = tokens.front();
      const auto& first = first_terms.try_emplace(stem, t.term, t.second_term).first->second;
      const auto is_shared = [&](std::string_view term) {
        return !term.empty() && (term == first.first || term == first.second);
      };
      if (!is_shared(t.term) && !is_shared(t.second_term)) missed.push_back(word);
    }
    EXPECT_GT(read, 3'000U) << *language;
    EXPECT_EQ(missed, std::vector<std::string>{}) << *language << ": " << missed.size() << " of " << read;
  }
}

TEST(vocabulary, a_list_has_its_words_and_no_others) {
  const word_list list{"a\nab\nabc\nb\nzz\n"};
  for (const auto* word : {"a", "ab", "abc", "b", "zz"})
    EXPECT_TRUE(list.contains(word)) << word;
  for (const auto* word : {"", "aa", "c", "z", "zzz", "a\nab"})
    EXPECT_FALSE(list.contains(word)) << word;
  EXPECT_EQ(list.beginning_with("a", 2), (std::vector<std::string_view>{"a", "ab"}));
  EXPECT_FALSE(word_list{}.contains("a"));
}

} // namespace
} // namespace troupe::search::vocabulary_tests
