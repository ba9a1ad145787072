// The walk through the dictionary finds the words that a comparison with each of them finds.

#include "search/text/postings/term_dictionary.hpp"
#include "search/words/edit_distance.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace troupe::search::near_words_tests {
namespace {

TEST(near_words, are_all_found_while_the_dictionary_changes) {
  std::mt19937_64 random{test_seed()};
  const auto some_word = [&] {
    std::string word(random() % 40 == 0 ? 55 + random() % 90 : 0, 'a');
    for (auto letters = 1 + random() % 8; letters > 0; --letters)
      append_utf8(U"abcd\u00E9\u00E8\u4E2D"[random() % 7], word);
    return word;
  };
  term_dictionary dictionary;
  for (int round = 0; round < 120; ++round) {
    for (int i = 0; i < 40; ++i)
      dictionary.intern(some_word());
    if (round % 3 == 0) dictionary.sort_new_terms();
    if (round % 25 == 24) dictionary.remove(dictionary.removable([&](term_id) { return random() % 3 == 0; }));
    const auto typed = some_word();
    const auto max = static_cast<unsigned>(random() % 3);
    std::set<term_id> expected, found;
    dictionary.each_with_prefix("", [&](term_id id) {
      if (within_distance(typed, dictionary.text(id), max)) expected.insert(id);
    });
    edit_distances distances{typed, max};
    dictionary.each_until(
        [&](term_id id) -> std::size_t {
          if (distances.to(dictionary.text(id)) > max) return distances.hopeless_bytes();
          found.insert(id);
          return 0;
        },
        [&](std::size_t shared, std::uint8_t next) { return distances.may_follow(shared, next); });
    ASSERT_EQ(found, expected) << typed << " within " << max;
  }
}

} // namespace
} // namespace troupe::search::near_words_tests
