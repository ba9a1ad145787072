// Pages that are found anew, behind the position of the last hit.

#include "catalog_support.hpp"
#include "command/sort_text.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <set>

namespace troupe::search::engine_resumed_pages_tests {
namespace {

engine_settings with_early_ordered_indexes() {
  auto settings = plain_settings(2);
  settings.ordered_facts_min = 64;
  return settings;
}

class resumed_pages : public testing::Test {
protected:
  int below(int end) { return static_cast<int>(dice_() % static_cast<unsigned>(end)); }
  std::string any_value() {
    const auto n = std::to_string(below(6));
    const std::array<std::string, 7> kinds{n,
                                           "900719925474099" + n,
                                           below(2) == 0 ? "true" : "false",
                                           "\"s" + n + '"',
                                           "\"2024-06-01T10:00:0" + n + "Z\"",
                                           '"' + std::string(300, 'x') + n + '"',
                                           "null"};
    return kinds.at(static_cast<std::size_t>(below(kinds.size())));
  }
  /// Returns the key that it has written or erased.
  std::string change() {
    const auto key = std::string(1, static_cast<char>('a' + below(3))) + "/" + std::to_string(below(250));
    if (below(10) == 0)
      store_.erase(key);
    else
      store_.put(key, "{\"n\":" + std::to_string(below(400)) + ",\"few\":" + std::to_string(below(3)) +
                          ",\"at\":\"2024-06-01T10:" + std::to_string(10 + below(50)) + ":0" +
                          std::to_string(below(4)) + "Z\",\"mixed\":" + any_value() + ",\"list\":[" +
                          std::to_string(below(40)) + "," + (below(2) == 0 ? any_value() : "null") +
                          "],\"text\":\"" + (below(2) == 0 ? "fox" : "hen") + "\"}");
    return key;
  }
  void write(int count) {
    for (; count > 0; --count)
      change();
  }
  void build_ordered_indexes() {
    for (const auto& requests : kept_space()->take_requests())
      store_.index.accept(requests);
    while (store_.index.merge_some()) {
    }
  }

  search_request random_search() {
    const std::array fields{"n", "few", "at", "mixed", "list", "missing", "@revision"};
    std::string sort;
    for (int n = below(3); n > 0; --n)
      sort.append(sort.empty() ? "" : ",")
          .append(fields.at(static_cast<std::size_t>(below(fields.size()))))
          .append(below(2) == 0 ? ":desc" : ":asc");
    search_request asked;
    EXPECT_EQ(sort.empty() ? "" : read_sort(sort, asked), "");
    asked.query = !sort.empty() && below(3) == 0 ? "fox" : "*";
    asked.filter = std::array{"", "few!=1", "n<40"}.at(static_cast<std::size_t>(below(3)));
    if (below(2) == 0) asked.collection = "a";
    if (below(5) == 0) asked.collation = "en";
    if (sort.empty() && below(2) == 0) asked.boosts = {"few=2^3"};
    asked.paged = true;
    asked.values = asked.highlights = false;
    asked.limit = 10'000;
    return asked;
  }

  keys all_pages(
      search_request asked, const std::function<void()>& between = [] {}) {
    keys all;
    while (all.size() < 5'000) {
      asked.limit = static_cast<std::uint32_t>(1 + below(below(2) == 0 ? 3 : 40));
      const auto page = store_.answer(asked);
      all.append_range(keys_of(page));
      if (page.hits.size() < asked.limit) break;
      asked.after = {page.hits.back().position};
      between();
    }
    return all;
  }

  void check_random_searches(int count) {
    for (; count > 0 && !HasFailure(); --count) {
      const auto asked = random_search();
      EXPECT_EQ(all_pages(asked), keys_of(store_.answer(asked))) << asked.sort << " " << asked.filter;
      build_ordered_indexes();
      write(10);
    }
  }

  std::mt19937_64 dice_{test_seed()};
  store store_{catalog::make(with_early_ordered_indexes()).value()};
};

TEST_F(resumed_pages, together_are_the_whole_result_in_its_order) {
  store_.add_collection("a", {}, {});
  write(1'000);
  check_random_searches(60);
}

TEST_F(resumed_pages, follow_pins_and_the_tie_breaks_of_their_collections) {
  store_.add_collection("a",
                        {.prefix = {},
                         .tie_break = sort_key{"few", true},
                         .rules = {{.query = "*", .pin = {"a/7", "a/3", "a/100"}}}},
                        {});
  store_.add_collection(
      "b", {.prefix = {}, .tie_break = sort_key{"n"}, .rules = {{.query = "*", .pin = {"b/1", "b/2"}}}}, {});
  write(1'000);
  check_random_searches(40);
}

TEST_F(resumed_pages, have_each_unchanged_value_once_while_others_change) {
  store_.add_collection("a", {}, {});
  write(1'000);
  for (int round = 0; round < 20 && !HasFailure(); ++round) {
    const auto asked = random_search();
    auto wanted = keys_of(store_.answer(asked));
    std::set<std::string> changed;
    auto found = all_pages(asked, [&] { changed.insert(change()); });
    for (auto* list : {&wanted, &found})
      std::erase_if(*list, [&](const std::string& key) { return changed.contains(key); });
    EXPECT_EQ(found, wanted) << asked.sort << " " << asked.filter;
  }
}

TEST_F(resumed_pages, end_when_their_collection_gets_another_order) {
  store_.add_collection("a", {}, {R"({"n":2})", R"({"n":1})"});
  auto asked = plain_ask_of("*");
  asked.collection = "a";
  asked.paged = true;
  asked.after = {store_.answer(asked).hits.at(0).position};
  store_.add_collection("a", {.prefix = {}, .tie_break = sort_key{"n"}}, {});
  store_.settle();
  EXPECT_EQ(search_in(store_.index, asked).code, search_outcome::cursor_gone);
}

TEST_F(resumed_pages, end_instead_of_skipping_values_when_other_values_change_what_the_words_match) {
  for (const auto* typed : {"ketle", "kettle lid"}) {
    const std::string name{typed, 4};
    store_.add_collection(name, {},
                          {R"({"n":1,"t":"kettle"})", R"({"n":2,"t":"kettle"})", R"({"t":"a"})",
                           R"({"t":"b"})", R"({"t":"c"})"});
    auto asked = plain_ask_of(typed);
    asked.collection = name;
    asked.sort = "n";
    asked.paged = true;
    asked.after = {store_.answer(asked).hits.at(0).position};
    store_.put(name + "/other", R"({"n":3,"t":"kettle"})");
    EXPECT_EQ(store_.answer(asked).hits.size(), 2U) << typed;
    store_.put(name + "/exact", R"({"n":4,"t":")" + std::string{typed} + "\"}");
    EXPECT_EQ(search_in(store_.index, asked).code, search_outcome::cursor_gone) << typed;
  }
}

} // namespace
} // namespace troupe::search::engine_resumed_pages_tests
