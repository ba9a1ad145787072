// A short page skips the matches that cannot enter it. It must be the beginning of a page of all matches.

#include "catalog_support.hpp"
#include "tests/seed.hpp"

#include <random>

namespace troupe::search::engine_skipping_tests {
namespace {

constexpr std::size_t keys_max = 9'000;

/// The parameter ends each text. With a word there, no query is a whole text, and the best hits score less.
class skipping : public testing::TestWithParam<std::string> {
protected:
  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random() % n); }

  /// Returns a random word. Few words are frequent and many are rare, and most are a prefix of others.
  std::string some_word() {
    std::string word;
    for (auto size = 2 + below(1 + below(4)); size > 0; --size)
      word += "kqzx"[below(1 + below(4))];
    return word;
  }
  std::string some_words(std::size_t count) {
    auto text = some_word();
    while (--count > 0)
      text += ' ' + some_word();
    return text;
  }
  void write_one() {
    const auto key = "k" + std::to_string(below(keys_max));
    if (below(12) == 0) return index.erase(key);
    const auto name = some_words(below(40) == 0 ? 1 : 2 + below(3)) + GetParam();
    const auto text = some_words(1 + below(below(9) == 0 ? 90 : 4)) + GetParam();
    const auto value =
        R"({"name":")" + name + R"(","text":")" + text + R"(","n":)" + std::to_string(below(10));
    index.put(key, blob{value + "}"}, media_type::json, revision_t{++revision});
  }
  search_request some_search() {
    auto asked = plain_ask_of(some_words(1 + below(3)), below(4) != 0);
    if (below(2) == 0) asked.query.resize(asked.query.size() - 1);
    if (below(4) == 0) asked.filter = "n<" + std::to_string(1 + below(9));
    if (below(6) == 0) asked.boosts = {"n^1.5"};
    if (below(6) == 0) asked.fields = {"name^2", "text"};
    asked.fill = below(3) == 0 ? 1'000 : 0;
    asked.limit = static_cast<std::uint32_t>(1 + below(20));
    asked.highlights = asked.values = false;
    return asked;
  }

  /// Joins words and phrases with AND and OR.
  std::string some_query(int depth) {
    if (depth == 0 || below(4) == 0)
      return below(4) == 0 ? '"' + some_words(2 + below(2)) + '"' : some_word();
    const std::string joint = below(3) == 0 ? " AND " : " OR ";
    auto query = some_query(depth - 1);
    for (auto more = 1 + below(3); more > 0; --more)
      query += joint + some_query(depth - 1);
    return '(' + query + ')';
  }
  /// A page of all matches skips none, and without a workspace it uses nothing that earlier searches have
  /// kept.
  void expect_beginning_of_all(search_request asked) {
    const key_ranges some{{"k1", "k2", "k3", "k4"}};
    const auto* readable = below(5) == 0 ? &some : nullptr;
    const auto page = index.search(asked, readable, kept_space());
    ASSERT_EQ(page.code, search_outcome::ok) << page.detail;
    const std::size_t limit = std::exchange(asked.limit, keys_max + 1);
    auto all = index.search(asked, readable, nullptr);
    ASSERT_EQ(page.total, all.hits.size()) << asked.query;
    all.hits.resize(std::min(all.hits.size(), limit));
    ASSERT_EQ(keys_of(page), keys_of(all)) << asked.query;
    for (std::size_t i = 0; i < all.hits.size(); ++i)
      ASSERT_EQ(page.hits[i].score, all.hits[i].score) << asked.query;
  }

  std::mt19937_64 random{test_seed()};
  engine index = make_engine(plain_settings(0));
  std::uint64_t revision = 0;
};

TEST_P(skipping, loses_no_hit_of_a_typed_query) {
  for (std::size_t i = 0; i < keys_max; ++i)
    write_one();
  for (int round = 0; round < 300 && !HasFailure(); ++round) {
    write_one();
    index.merge_some();
    expect_beginning_of_all(some_search());
  }
}

TEST_P(skipping, loses_no_hit_of_operators_and_phrases_before_and_after_deletions) {
  for (std::size_t i = 0; i < keys_max; ++i)
    put_text(index, "k" + std::to_string(i), some_words(1 + below(below(9) == 0 ? 200 : 20)) + GetParam(),
             ++revision);
  for (int round = 0; round < 120 && !HasFailure(); ++round) {
    auto asked = text_ask_of(some_query(2));
    asked.limit = static_cast<std::uint32_t>(1 + below(20));
    asked.highlights = asked.values = false;
    expect_beginning_of_all(asked);
    if (round < 40) continue;
    for (auto first = below(keys_max), count = below(40); count > 0; --count)
      index.erase("k" + std::to_string(first + count));
    write_one();
    if (round >= 80) index.merge_some();
    expect_beginning_of_all(asked);
  }
}

INSTANTIATE_TEST_SUITE_P(texts, skipping, testing::Values("", " end"));

} // namespace
} // namespace troupe::search::engine_skipping_tests
