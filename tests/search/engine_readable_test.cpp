// A search for somebody who may read only some keys tells nothing about the others.

#include "engine_support.hpp"
#include "search/text/index_view.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <random>

namespace troupe::search::engine_readable_tests {
namespace {

class engine_readable : public ::testing::Test {
protected:
  void SetUp() override {
    random.seed(test_seed());
    put_text(mixed, "synonyms", "merger, walk", 1);
    put_json(mixed, "b/first", R"({"z":"the order","y":"of the","x":"fields"})", 1);
    change(900);
  }

  /// Puts and erases keys in both engines; the secret ones only in `mixed`.
  void change(std::uint64_t count) {
    for (const auto last = revision + count; revision < last; ++revision) {
      const auto key = pick({"a/", "b/", "b/", "b/", "c/"}) + std::to_string(random() % 40);
      const bool secret = !readable.contains(key);
      const auto value = "{\"x\":\"" + text(secret) + "\",\"y\":\"" + text(secret) + "\",\"" +
                         (secret ? pick({"z", "hidden"}) : "z") + "\":\"" + text(secret) + "\"}";
      const auto meaning = vector();
      for (auto* e : {&mixed, &alone}) {
        if (secret && e == &alone) continue;
        if (revision % 5 != 0) {
          put_json(*e, key, value, revision);
          put_embedding(*e, key, revision, meaning);
        }
        if (revision % 5 == 0 || revision % 7 == 0) e->erase(key);
        e->merge_some();
      }
    }
  }

  static engine_settings settings() {
    auto s = plain_settings();
    s.text->words.language = "english";
    s.scope.synonyms_key = "synonyms";
    s.vectors->scan_below = 0;
    return s;
  }
  std::string pick(const std::vector<std::string>& of) { return of[random() % of.size()]; }
  /// Secret words are spelt like open ones, have their stems, or their parts.
  std::string word(bool secret) {
    if (secret && random() % 2) return pick({"merger", "walking", "horses", "houze", "blue_house", "marker"});
    return pick(
        {"walk", "walks", "house", "horse", "mouse", "blue", "market", "merged", "tree", "river", "sun"});
  }
  std::string text(bool secret) {
    auto out = word(secret);
    while (random() % 3 == 0)
      out += " " + word(secret);
    return out;
  }
  std::vector<float> vector() {
    std::normal_distribution<float> number;
    return {number(random), number(random), number(random), number(random)};
  }
  search_request any_request() {
    search_request r;
    r.query = pick({text(true), text(true) + " " + word(true).substr(0, 5), "hoose"});
    r.as_you_type = random() % 2;
    if (random() % 2)
      r = text_ask_of(
          pick({word(true).substr(0, 5) + "*", pick({"houze", "walkin"}) + "~1", '"' + text(true) + '"',
                "* -" + word(true), word(true) + " OR hidden:" + word(true), "has:hidden OR sun"}));
    r.mode = static_cast<search_mode>(random() % 3);
    if (r.mode != search_mode::text) r.vector = vector();
    if (random() % 3 == 0) r.fields = {"x^0.3", "y^1.7", "z^2.1", "hidden"};
    if (!r.fields.empty() && random() % 2)
      while (r.fields.size() < 17)
        r.fields.push_back("x^" + std::to_string(r.fields.size()));
    if (random() % 4 == 0) r.filter = pick({"walki*", "has:x", "x:house", "hidden IS NULL", "-\"hidden\""});
    if (random() % 4 == 0) r.prefix = pick({"a/", "b/"});
    if (r.mode == search_mode::text && random() % 4 == 0) r.sort = pick({"x", "hidden"});
    if (!r.sort.empty()) r.then_by = {{pick({"y", "hiden", "@score"}), true}};
    r.facets = {{"x", 5}, {"hidden", 5}};
    r.explain = true;
    return r;
  }

  std::mt19937_64 random;
  std::uint64_t revision = 2;
  const key_ranges readable{{"a/", "c/"}};
  engine mixed = make_engine(settings());
  engine alone = make_engine(settings());
};

TEST_F(engine_readable, answers_are_bit_for_bit_those_without_the_other_keys) {
  for (int round = 0; round < rounds(1'000); ++round) {
    const auto r = any_request();
    auto found = mixed.search(r, &readable, kept_space());
    ASSERT_EQ(found.code, search_outcome::ok) << r.query << ": " << found.detail;
    ASSERT_TRUE(found == alone.search(r, &readable)) << r.query;
    ASSERT_EQ(mixed.mistyped_words(r, &readable, kept_space()).size(), alone.mistyped_words(r).size())
        << r.query;
    if (found.hits.empty()) continue;
    // Later pages, after somebody who may read more has asked the same.
    auto hit = found.hits.front(), expected = hit;
    auto bytes = highlight_bytes_max;
    mixed.add_highlights(r, hit, bytes, nullptr, kept_space());
    mixed.add_highlights(r, hit, bytes, &readable, kept_space());
    alone.add_highlights(r, expected, bytes);
    ASSERT_TRUE(hit == expected) << r.query;
  }
}

TEST_F(engine_readable, ranks_as_an_index_of_these_keys_does) {
  for (int round = 0; round < 500; ++round) {
    const auto r = any_request();
    if (r.mode != search_mode::text) continue;
    const auto found = mixed.search(r, &readable, kept_space()), expected = alone.search(r);
    ASSERT_EQ(found.total, expected.total) << r.query;
    ASSERT_TRUE(found.corrections == expected.corrections) << r.query;
    ASSERT_EQ(found.warnings, expected.warnings) << r.query;
    for (std::size_t i = 0; i < found.hits.size(); ++i)
      ASSERT_NEAR(found.hits[i].score, expected.hits[i].score, 1e-9) << r.query;
  }
}

/// The engine keeps what it knows of the readable keys from one search to the next. Enough changes for the
/// index to move documents and renumber its slots, and enough other callers to displace what is kept.
TEST_F(engine_readable, follows_changes_between_searches) {
  for (int round = 0; round < rounds(2'000); ++round) {
    change(random() % 50 == 0 ? 200 : random() % 4);
    for (auto others = random() % 100 == 0 ? 70 : random() % 2; others > 0; --others) {
      const key_ranges other{{"b/" + std::to_string(others)}};
      for (auto& hit : mixed.search(text_ask_of("*"), &other, kept_space()).hits)
        ASSERT_TRUE(other.contains(hit.key));
    }
    const auto r = any_request();
    const auto found = mixed.search(r, &readable, kept_space());
    const key_ranges never_asked{{"a/", "c/", "unused" + std::to_string(round)}};
    ASSERT_TRUE(found == alone.search(r, &never_asked)) << round << ": " << r.query;
  }
}

TEST_F(engine_readable, a_prefix_confines_a_text_search_as_a_permission_does) {
  const key_ranges own{{"a/"}};
  for (int round = 0; round < 500; ++round) {
    change(random() % 3);
    auto r = any_request();
    if (r.mode != search_mode::text) continue;
    r.explain = false;
    r.prefix = "a/";
    // A prefix, unlike a permission, does not hide the synonyms.
    mixed.erase("synonyms");
    const auto found = mixed.search(r, nullptr, kept_space());
    r.prefix.clear();
    ASSERT_TRUE(found == alone.search(r, &own)) << r.query;
  }
}

TEST_F(engine_readable, the_filter_of_a_token_hides_values_as_if_they_were_absent) {
  auto all = make_engine(settings());
  auto passing = make_engine(settings());
  for (int round = 0; round < rounds(1'500); ++round) {
    for (auto changes = random() % 50 == 0 ? 200 : random() % 3; changes > 0; --changes, ++revision) {
      const auto key = pick({"a/", "b/"}) + std::to_string(random() % 40);
      const bool secret = random() % 2 == 0;
      const auto value = "{\"x\":\"" + text(secret) + "\",\"" + (secret ? "hidden" : "y") + "\":\"" +
                         text(secret) + "\",\"team\":" + (secret ? "1}" : "2}");
      const auto meaning = vector();
      for (auto* e : {&all, &passing}) {
        put_json(*e, key, value, revision);
        put_embedding(*e, key, revision, meaning);
        if (revision % 7 == 0 || (secret && e == &passing)) e->erase(key);
        e->merge_some();
      }
    }
    auto r = any_request();
    if (random() % 8 == 0) r.keys = {"a/1", "a/2", "a/3", "b/4"};
    const key_ranges never_asked{{"a/", "b/", "unused" + std::to_string(round)}};
    const auto expected = passing.search(r, &never_asked);
    r.token_filter = "team=2";
    ASSERT_TRUE(all.search(r, nullptr, kept_space()) == expected) << round << ": " << r.query;
  }
}

TEST_F(engine_readable, the_filter_of_a_token_may_only_compare_and_otherwise_hides_everything) {
  auto r = text_ask_of("*");
  r.token_filter = "has:x";
  EXPECT_GT(mixed.search(r).total, 0U);
  for (const auto* filter : {"x:house", "-x:house", "has:x OR \"sun\"", "-at>now", "-x=", "x!= y=1",
                             "x= OR y=1", "-x= has:y", "(*)", " ", "[]"}) {
    r.token_filter = filter;
    EXPECT_EQ(mixed.search(r).total, 0U) << filter;
  }
}

/// After a renumbering the slots may end where they did, as if nothing had happened.
TEST(kept_view, is_given_up_when_the_slots_are_renumbered) {
  inverted_index index;
  doc_id puts = 0;
  const auto put = [&] {
    index.add_part("", std::vector<occurrence>{{"word", 0}});
    index.commit(puts++ % 10, {});
    index.reclaim_some(1'000);
  };
  while (index.slots().renumberings() == 0 || index.slots().end() < 600)
    put();
  doc_set visible;
  visible.insert(0);
  index_view view{index, visible};
  const auto end = index.slots().end();
  do
    put();
  while (index.slots().end() != end && puts < 100'000);
  ASSERT_EQ(index.slots().end(), end);
  EXPECT_FALSE(view.catch_up([](doc_id d) { return d == 0; }));
}

/// A caller can write texts with equal hashes, and sees in the scores whether they are equal.
TEST(whole_texts, have_hashes_that_do_not_depend_on_other_documents) {
  const auto hash = short_texts::add_term(0, short_texts::hash_of_term("open"));
  for (const auto* secret : {"open", "merger"}) {
    inverted_index index;
    index.add_part("", std::vector<occurrence>{{secret, 0}, {"plans", 1}});
    index.commit(0, {});
    index.add_part("", std::vector<occurrence>{{"open", 0}});
    index.commit(1, {});
    std::vector<slot_t> found;
    index.whole_texts().find(index.slots(), std::array{static_cast<std::uint32_t>(hash)},
                             [&](std::size_t, slot_t s) {
                               found.push_back(s);
                               return true;
                             });
    EXPECT_EQ(found, std::vector<slot_t>{1});
  }
}

TEST_F(engine_readable, a_filter_of_the_request_alone_would_tell) {
  auto r = text_ask_of("house OR tree OR river");
  r.filter = "-has:hidden";
  EXPECT_NE(mixed.search(r).hits.at(0).score, alone.search(r).hits.at(0).score);
}

} // namespace
} // namespace troupe::search::engine_readable_tests
