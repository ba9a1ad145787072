// The engines of collections: their settings, searches over several of them, and rebuilds.

#include "catalog_support.hpp"
#include "search/engine/catalog_selection.hpp"
#include "tests/seed.hpp"
#include "tests/support/fault_file.hpp"

#include <random>

namespace troupe::search::engine_catalog_tests {
namespace {

const key_ranges all_keys{{""}};

TEST(catalog, a_collection_has_its_own_dictionary) {
  store s;
  s.put("shop/1", R"({"title":"dress"})");
  s.put("reviews/1", R"({"text":"nice dres"})");
  search_request asked;
  asked.query = "dres";
  EXPECT_EQ(keys_of(search_in(s.index, asked)), keys{"reviews/1"});
  s.change("shop", {{"shop/"}});
  s.settle();
  asked.prefix = "shop/";
  EXPECT_EQ(keys_of(search_in(s.index, asked)), keys{"shop/1"});
  EXPECT_EQ(s.find("dres", "shop"), keys{"shop/1"});
  EXPECT_EQ(s.find("dres"), keys{"reviews/1"});
  EXPECT_EQ(s.find("", "shop"), keys{"shop/1"});
}

TEST(catalog, a_collection_is_steady_while_others_are_changed_and_rebuilt) {
  store s;
  for (const auto* name : {"books", "films", "shop"})
    s.add_collection(name, {}, {R"({"title":"dress"})"});
  auto next = s.table;
  std::vector<std::string> embed_anew;
  next.apply({"shop", {{.prefix = "shop/", .language = "german"}}}, index_t{++s.entries}, embed_anew);
  next.apply({"films", std::nullopt}, index_t{++s.entries}, embed_anew);
  const auto steady = [&] {
    keys found;
    for (const auto* name : {"", "books/", "films/", "shop/"})
      if (are_steady(s.index, part_set{name}, next)) found.emplace_back(name);
    return found;
  };
  EXPECT_EQ(steady(), keys{"books/"});
  s.index.use(next);
  EXPECT_EQ(steady(), keys{"books/"});
  s.settle();
  EXPECT_EQ(steady(), (keys{"books/", "shop/"}));
  EXPECT_FALSE(are_steady(s.index, part_set::all(), next));
}

TEST(catalog, a_phrase_counts_by_the_weight_of_its_field) {
  store s;
  s.put("1", R"({"title":"an old blue hat","body":"a new red shoe"})");
  s.put("2", R"({"title":"a new red shoe","body":"an old blue hat"})");
  search_request asked;
  // The second finds "red shoe" as a compound, while it is being typed.
  for (const auto* query : {"\"red shoe\"", "redsh"}) {
    asked.query = query;
    asked.as_you_type = asked.query == "redsh";
    asked.syntax = asked.as_you_type ? search_syntax::plain : search_syntax::query;
    asked.fields = {"title^5", "body"};
    EXPECT_EQ(keys_of(search_in(s.index, asked)), (keys{"2", "1"})) << query;
    asked.fields = {"title", "body^5"};
    EXPECT_EQ(keys_of(search_in(s.index, asked)), (keys{"1", "2"})) << query;
  }
}

TEST(catalog, fields_weights_language_synonyms_and_tie_break_are_those_of_the_collection) {
  store s;
  collection_settings shop{.prefix = "shop/", .fields = {"title^9", "body"}, .language = "german"};
  shop.synonyms = {"tv, fernseher"};
  shop.tie_break = sort_key{"sold", true};
  s.change("shop", shop);
  s.put("shop/1", R"({"title":"Lampe","body":"Fernseher","url":"hidden","sold":1})");
  s.put("shop/2", R"({"title":"Fernseher","body":"Lampe","sold":1})");
  s.put("shop/3", R"({"title":"Häuser","sold":2})");
  s.put("shop/4", R"({"title":"Häuser","sold":7})");
  s.put("shop/5", R"({"title":"Stuhl"})");
  s.put("other", R"({"title":"Häuser Fernseher"})");
  EXPECT_EQ(s.find("tv").size(), 2u);
  EXPECT_EQ(s.find("fernseher", "shop"), (keys{"shop/2", "shop/1"}));
  EXPECT_EQ(s.find("haus", "shop"), (keys{"shop/4", "shop/3"}));
  EXPECT_EQ(s.find("hidden"), keys{});
  search_request filtered;
  filtered.filter = "url=hidden";
  EXPECT_EQ(keys_of(search_in(s.index, filtered)), keys{"shop/1"});

  shop.fields = {"title", "body^9"};
  s.change("shop", shop);
  EXPECT_TRUE(s.index.settled());
  EXPECT_EQ(s.find("fernseher", "shop"), (keys{"shop/1", "shop/2"}));
}

TEST(catalog, the_former_index_answers_and_follows_writes_until_the_new_one_is_complete) {
  store s;
  s.change("c", {{.prefix = "c/", .fields = {"a"}}});
  for (const auto* key : {"c/1", "c/2", "c/3"})
    s.put(key, R"({"a":"old","b":"new"})");
  s.change("c", {{.prefix = "c/", .fields = {"b"}}});
  s.step();
  s.step();
  s.erase("c/1");
  s.put("c/0", R"({"a":"old","b":"new"})");
  EXPECT_EQ(s.find("old"), (keys{"c/0", "c/2", "c/3"}));
  EXPECT_EQ(s.find("new"), keys{});
  const auto status = list_collections(s.index, {}, all_keys, true).collections.at(0);
  EXPECT_FALSE(status.ready);
  EXPECT_DOUBLE_EQ(status.progress(), 2.0 / 3);
  s.settle();
  EXPECT_EQ(s.find("new"), (keys{"c/0", "c/2", "c/3"}));
  EXPECT_EQ(s.find("old"), keys{});
}

TEST(catalog, disabling_an_index_hides_values_at_once_and_enabling_it_makes_searches_wait) {
  store s;
  s.put("secret/1", R"({"a":"word"})");
  s.change("secret", {{"secret/", false}});
  EXPECT_EQ(s.find("word"), keys{});
  EXPECT_EQ(search_in(s.index, semantic_ask_of({1, 0})).total, 0u);
  s.settle();
  EXPECT_EQ(s.index.size().documents, 0u);
  s.change("secret", std::nullopt);
  EXPECT_TRUE(lacks_values_for(s.index, text_ask_of("word"), all_keys));
  EXPECT_FALSE(lacks_values_for(s.index, text_ask_of("word"), key_ranges{{"open/"}}));
  s.settle();
  EXPECT_EQ(s.find("word"), keys{"secret/1"});
}

TEST(catalog, unreadable_keys_influence_neither_search_results_nor_listings) {
  const auto seen = [](int secrets) {
    store s;
    s.change("mixed", {{"m/"}});
    if (secrets > 0) s.change("hidden", {{"h/"}});
    s.entries = 10; // the same revisions for both
    s.put("m/open/1", R"({"a":"market"})");
    s.put("open", R"({"a":"market day"})");
    for (int i = 0; i < secrets; ++i)
      for (const auto* prefix : {"m/secret/", "h/", "z"})
        s.put(prefix + std::to_string(i), R"({"a":"market marker","b":1})");
    const key_ranges readable{{"m/open/", "open"}};
    std::vector<search_result> results;
    for (const auto* collection : {"", "mixed", "hidden"}) {
      auto asked = hybrid_ask_of("marker", {1, 0});
      asked.syntax = search_syntax::plain;
      asked.collection = collection;
      asked.facets = {{"a"}, {"b"}};
      results.push_back(search_in(s.index, asked, &readable, kept_space()));
    }
    return std::pair{results, list_collections(s.index, {.filter_fields = true}, readable, false)};
  };
  EXPECT_EQ(seen(0), seen(5));
  EXPECT_EQ(seen(5).first.at(0).total, 2u);
  EXPECT_EQ(seen(5).second.collections.at(0).documents, 1u);
}

TEST(catalog, lists_the_least_nested_fields_with_the_types_of_live_values) {
  store s;
  s.change("c", {{"c/"}});
  s.put("c/1", R"({"n":1,"o":{"b":true},"s":[")" + std::string(300, 'x') + R"(","short"]})");
  s.put("c/2", R"({"n":"gone","gone":1})");
  s.erase("c/2");
  for (std::size_t i = 0; i < listed_fields_max; ++i)
    s.put("k" + std::to_string(i), R"({"a":{"b":1},"f)" + std::to_string(i) + R"(":1})");
  const auto listed = list_collections(s.index, {.filter_fields = true}, all_keys, true);
  EXPECT_EQ(listed.collections.at(0).filter_fields,
            (typed_fields{
                {"n", {.number = true}}, {"o.b", {.boolean = true}}, {"s", {.string = true, .text = true}}}));
  const auto others = listed.other_keys.value_or(collection_status{}).filter_fields.value_or(typed_fields{});
  EXPECT_EQ(others.size(), listed_fields_max);
  EXPECT_FALSE(others.contains("a.b"));
}

/// A graph so poor that its answers differ from exact ones, and show every vector that was ever in it.
struct poor_graphs : store {
  static constexpr std::uint32_t dimension = 24;

  /// Stores `secrets` unreadable values with similar vectors after each readable one.
  explicit poor_graphs(int secrets, const std::vector<std::string>& collections) {
    auto settings = plain_settings(dimension);
    settings.vectors->m = 2;
    settings.vectors->ef_construction = 2;
    settings.vectors->ef = 1;
    settings.vectors->scan_below = 0;
    settings.vectors->rebuild_at = 1;
    index = catalog::make(settings).value();
    for (const auto& prefix : collections)
      change("shop", {{prefix}});
    clusters source{1, 3, dimension};
    for (int i = 0; i < 200; ++i) {
      auto v = source.draw();
      put("a/open/" + std::to_string(i), "{}", v);
      for (int n = 0; n < secrets; ++n) {
        v[0] += 0.1f;
        put((n % 2 == 0 ? "a/secret/" : "b/") + std::to_string(i * secrets + n), "{}", v);
      }
    }
    link();
  }
  void link() {
    while (index.merge_some()) {
    }
  }
  using answers = std::vector<std::pair<std::string, double>>;
  answers seen_with(const key_ranges& readable, const std::string& collection = {}) const {
    answers all;
    clusters source{1, 5, dimension};
    for (int i = 0; i < 8; ++i) {
      auto asked = semantic_ask_of(source.draw());
      asked.limit = 3;
      asked.collection = collection;
      const auto found = search_in(index, asked, &readable, kept_space());
      all.emplace_back("total", found.total);
      for (const auto& hit : found.hits)
        all.emplace_back(hit.key, hit.score);
    }
    return all;
  }
};

const key_ranges open_keys{{"a/open/"}};

TEST(catalog, a_caller_who_may_read_a_whole_collection_uses_its_graph_and_learns_nothing_of_other_keys) {
  const auto exact = poor_graphs{0, {}}.seen_with(open_keys);
  const poor_graphs alone{0, {"a/open/"}};
  const poor_graphs among_secrets{2, {"a/open/"}};
  const auto walked = among_secrets.seen_with(open_keys);
  EXPECT_NE(walked, exact);
  EXPECT_EQ(walked, among_secrets.seen_with(all_keys, "shop"));
  EXPECT_EQ(walked, alone.seen_with(open_keys));
  // A permission that is narrowed takes effect with the next search.
  const key_ranges fewer{{"a/open/1"}};
  EXPECT_EQ(among_secrets.seen_with(fewer), poor_graphs(0, {}).seen_with(fewer));
}

TEST(catalog, vector_search_is_exact_if_the_graph_has_ever_held_unreadable_keys) {
  const auto exact = poor_graphs{0, {}}.seen_with(open_keys);
  for (const auto& before : {std::vector<std::string>{}, {"a/"}}) {
    poor_graphs s{2, before};
    EXPECT_EQ(s.seen_with(open_keys), exact);
    // Deleted vectors stay in a graph for a while.
    for (auto values = s.values; const auto& one : values)
      if (!open_keys.contains(one.first)) s.erase(one.first);
    EXPECT_EQ(s.seen_with(open_keys), exact);
  }
}

TEST(catalog, nothing_is_learnt_of_other_keys_while_a_collection_is_narrowed_widened_and_removed) {
  const auto exact = poor_graphs{0, {}}.seen_with(open_keys);
  poor_graphs alone{0, {"a/"}};
  poor_graphs among_secrets{2, {"a/"}};
  for (const std::string prefix : {"a/open/", "a/", "a/open/", ""}) {
    SCOPED_TRACE(prefix);
    for (auto* s : {&alone, &among_secrets}) {
      const auto former = s->seen_with(open_keys);
      s->change("shop", std::nullopt);
      if (!prefix.empty()) s->change("shop", {{prefix}});
      for (int steps = 0; s->index.next_scan(); ++steps, s->step()) {
        if (steps % 50 != 0) continue;
        const auto meanwhile = s->seen_with(open_keys);
        ASSERT_TRUE(meanwhile == former || meanwhile == exact) << steps;
      }
      s->settle();
      s->link();
    }
    EXPECT_EQ(among_secrets.seen_with(open_keys), alone.seen_with(open_keys));
    EXPECT_EQ(among_secrets.seen_with(open_keys) == exact, prefix != "a/open/");
  }
}

/// The same values with and without collections.
struct split_and_whole {
  store split;
  store whole;

  explicit split_and_whole(std::mt19937_64& random) {
    split.change("b", {{"b"}});
    split.change("d", {{"d"}});
    for (int i = 0; i < 120; ++i) {
      const auto key = static_cast<char>('a' + random() % 5) + std::to_string(i);
      // Each pair of words fills a page. Partial matches would depend on what is common in a collection.
      const auto json = R"({"text":"w)" + std::to_string(i % 3) + " x" + std::to_string(i % 2) +
                        R"(","colour":"c)" + std::to_string(random() % 15) + R"(","price":)" +
                        std::to_string(random() % 20) + "}";
      for (auto* s : {&split, &whole})
        s->put(key, json, {1, static_cast<float>(i) / 40});
    }
  }
};

TEST(catalog, orders_totals_and_facets_over_collections_are_those_of_one_index) {
  std::mt19937_64 random{test_seed()};
  const split_and_whole both{random};
  std::vector<search_request> all{text_ask_of("*"),  text_ask_of("w1"),       text_ask_of("w0 x1"),
                                  text_ask_of("w2"), semantic_ask_of({1, 0}), hybrid_ask_of("w1", {1, 0})};
  all[1].sort = "price";
  all[1].descending = true;
  all[2].syntax = search_syntax::plain;
  all[2].sort = "colour";
  all[2].then_by = {{std::string{sort_by_revision}, true}};
  all[3].sort = "price";
  all[3].filter = "price>3";
  all[5].text_weight = 0;
  for (auto& asked : all) {
    asked.offset = 3;
    asked.facets = {{"colour", 4}, {"price", 3}};
    const auto split = search_in(both.split.index, asked);
    const auto whole = search_in(both.whole.index, asked);
    EXPECT_EQ(keys_of(split), keys_of(whole)) << asked.query;
    EXPECT_EQ(split.total, whole.total) << asked.query;
    EXPECT_EQ(split.facets, whole.facets) << asked.query;
    EXPECT_EQ(split.facet_stats, whole.facet_stats) << asked.query;
  }
  auto groups = text_ask_of("*");
  groups.distinct = "colour";
  EXPECT_EQ(keys_of(search_in(both.split.index, groups)), keys_of(search_in(both.whole.index, groups)));
}

TEST(catalog, a_search_over_collections_warns_only_of_fields_that_none_has) {
  store s;
  s.change("a", {{.prefix = "a/", .fields = {"title^2"}}});
  s.put("a/1", R"({"price":1})");
  EXPECT_EQ(search_in(s.index, text_ask_of("word")).warnings,
            keys{R"(q: in the collection a, no value has the searched field "title"; )"
                 "correct the collection's fields"});
  s.put("b/1", R"({"colour":"red"})");
  auto asked = text_ask_of("*");
  asked.facets = {{"price"}, {"color"}};
  EXPECT_EQ(search_in(s.index, asked).warnings,
            keys{R"(facets: no value has the field "color"; did you mean "colour"?)"});
  asked.filter = "(";
  EXPECT_EQ(search_in(s.index, asked).part, "filter");
}

TEST(catalog, random_changes_keep_each_value_found_once_and_end_in_the_state_of_a_fresh_index) {
  std::mt19937_64 random{test_seed()};
  const keys prefixes{"", "a", "aa", "ab", "aab", "b", "ba"};
  for (int round = 0; round < 60; ++round) {
    store s;
    for (int i = 0; i < 150; ++i) {
      const auto key = prefixes[random() % prefixes.size()] + std::to_string(random() % 3);
      const auto what = random() % 10;
      collection_settings settings{prefixes[random() % prefixes.size()], random() % 5 != 0};
      settings.language = random() % 2 == 0 ? "english" : "";
      settings.embed = random() % 4 != 0;
      if (what < 3) s.put(key, R"({"a":"word words"})");
      if (what == 3) s.erase(key);
      if (what == 4)
        s.change("c" + std::to_string(random() % 3),
                 random() % 3 == 0 ? std::nullopt : std::optional{settings});
      if (what > 4) s.step();
      if (lacks_values_for(s.index, text_ask_of("*"), all_keys)) continue;
      keys indexed;
      for (const auto& one : s.values)
        if (const auto* in = s.table.of_key(one.first); !in || in->settings.index)
          indexed.push_back(one.first);
      ASSERT_EQ(s.find("*"), indexed) << "round " << round << ", step " << i;
    }
    s.settle();
    ASSERT_EQ(s.index.digest(), s.afresh().index.digest()) << "round " << round;
  }
}

TEST(catalog, several_collections_are_searched_by_meaning_without_a_text_index) {
  auto settings = plain_settings(2);
  settings.text.reset();
  store s{.index = catalog::make(settings).value()};
  s.add_collection("a", {}, {"{}"});
  s.add_collection("b", {}, {"{}"});
  EXPECT_EQ(keys_of(s.answer(semantic_ask_of({1, 0}))), (keys{"a/0", "b/0"}));
}

TEST(catalog, a_prefix_without_hits_names_a_readable_collection_that_cannot_be_searched) {
  store s;
  s.add_collection("a", {.prefix = {}, .index = false}, {"{}"});
  s.add_collection("b", {.prefix = {}, .embed = false}, {"{}"});
  auto asked = semantic_ask_of({1, 0});
  asked.prefix = "a/";
  EXPECT_EQ(search_in(s.index, asked).warnings, keys{"prefix: the collection a is not indexed"});
  asked.prefix = "b";
  EXPECT_EQ(search_in(s.index, asked).warnings, keys{"prefix: the collection b has no vectors"});
  const key_ranges others{{"bb"}};
  EXPECT_EQ(search_in(s.index, asked, &others).warnings, keys{});
  asked.mode = search_mode::hybrid;
  asked.query = "tea";
  EXPECT_EQ(search_in(s.index, asked).warnings, keys{"prefix: the collection b has no vectors"});
}

TEST(catalog, a_hybrid_search_of_a_collection_without_vectors_has_a_warning) {
  store s;
  s.add_collection("b", {.prefix = {}, .embed = false}, {R"({"t":"tea"})"});
  auto asked = semantic_ask_of({1, 0});
  asked.mode = search_mode::hybrid;
  asked.query = "tea";
  asked.collection = "b";
  const auto found = search_in(s.index, asked);
  EXPECT_EQ(found.total, 1U);
  EXPECT_EQ(found.warnings, keys{"collection: the collection b has no vectors"});
  asked.collection.clear();
  asked.prefix = "b/";
  EXPECT_EQ(search_in(s.index, asked).warnings, keys{"prefix: the collection b has no vectors"});
}

TEST(catalog, a_prefix_that_the_node_does_not_index_has_a_warning) {
  auto settings = plain_settings(2);
  settings.scope.prefixes = {"a/"};
  store s{catalog::make(settings).value()};
  const std::string left_out = "prefix: [search] prefixes leaves out some of these keys";
  auto asked = text_ask_of("tea");
  asked.prefix = "a/b";
  EXPECT_EQ(s.answer(asked).warnings, keys{});
  asked.prefix = "a";
  EXPECT_EQ(s.answer(asked).warnings, keys{left_out});
  s.put("a/1", R"({"t":"milk"})");
  asked.keys = keys{"a/1"};
  EXPECT_EQ(s.answer(asked).warnings, keys{});
  s.add_collection("b", {.prefix = {}, .embed = false}, {});
  asked = hybrid_ask_of("tea", {1, 0});
  asked.prefix = "b/";
  EXPECT_EQ(s.answer(asked).warnings, (keys{"prefix: the collection b has no vectors", left_out}));
}

TEST(catalog, a_range_counts_as_having_vectors_until_a_rebuild_has_dropped_them) {
  store s;
  s.put("b/1", R"({"t":"tea"})");
  auto asked = semantic_ask_of({});
  asked.prefix = "b/";
  s.change("b", {{.prefix = "b/", .embed = false}});
  EXPECT_FALSE(model_for(s.index, asked, nullptr).meets_no_vector);
  s.settle();
  EXPECT_TRUE(model_for(s.index, asked, nullptr).meets_no_vector);
  const key_ranges others{{"c"}};
  EXPECT_FALSE(model_for(s.index, asked, &others).meets_no_vector);
  s.change("b", {{"b/"}});
  EXPECT_FALSE(model_for(s.index, asked, nullptr).meets_no_vector);
}

TEST(catalog, the_graphs_of_collections_are_saved_and_adopted) {
  store s;
  s.change("a", {{"a/"}});
  s.change("gone", {{"0/"}});
  for (int i = 0; i < 20; ++i)
    for (const auto* prefix : {"0/", "a/", "b/"})
      s.put(prefix + std::to_string(i), "{}", {1, static_cast<float>(i)});
  while (s.index.merge_some()) {
  }
  fault_file_system disk;
  ASSERT_TRUE(disk.make_folder("data"));
  ASSERT_TRUE(save_vectors(s.index, disk, "data/vectors"));
  s.change("gone", std::nullopt);
  store again{.table = s.table, .values = s.values};
  again.index.use(s.table);
  ASSERT_TRUE(load_vectors(again.index, disk, "data/vectors"));
  for (const auto& one : s.values)
    again.feed(one.first);
  drop_unadopted(again.index);
  EXPECT_EQ(again.index.size().vectors_waiting, 20u);
  EXPECT_EQ(again.index.digest(), s.afresh().index.digest());
}

} // namespace
} // namespace troupe::search::engine_catalog_tests
