#pragma once

#include "engine_support.hpp"
#include "search/engine/catalog_files.hpp"
#include "search/engine/catalog_listing.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/catalog_vectors.hpp"

#include <map>

namespace troupe::search {

/// A key space with collections, and the catalog that follows it.
struct store {
  struct value {
    std::string json;
    revision_t revision;
    std::vector<float> vector;
  };

  catalog index = catalog::make(plain_settings(2)).value();
  collection_table table = {};
  std::map<std::string, value> values = {};
  std::uint64_t entries = 0;

  void feed(const std::string& key) {
    const auto& v = values.at(key);
    if (index.revision_of(key) != v.revision) index.put(key, blob{v.json}, media_type::json, v.revision);
    ASSERT_TRUE(index.put_embedding(key, v.revision, {{0, 9}}, v.vector));
  }
  void put(const std::string& key, std::string json, std::vector<float> vector = {1, 0}) {
    values[key] = {std::move(json), revision_t{++entries}, std::move(vector)};
    feed(key);
  }
  void erase(const std::string& key) {
    values.erase(key);
    index.erase(key);
  }
  void change(std::string name, std::optional<collection_settings> settings) {
    std::vector<std::string> embed_anew;
    table.apply({std::move(name), std::move(settings)}, index_t{++entries}, embed_anew);
    index.use(table);
  }
  /// Scans one value.
  void step() {
    index.merge_some();
    const auto at = index.next_scan();
    if (!at) return;
    const auto next = values.lower_bound(std::max(at->prefix, at->from));
    if (next == values.end() || !next->first.starts_with(at->prefix)) return index.scanned(*at, std::nullopt);
    feed(next->first);
    index.scanned(*at, next->first + '\0');
  }
  void settle() {
    while (!index.settled())
      step();
  }
  store afresh() const {
    store made{.table = table, .values = values};
    made.index.use(table);
    for (const auto& one : values)
      made.feed(one.first);
    return made;
  }
  search_result answer(const search_request& asked, const key_ranges* readable = nullptr) const {
    auto found = search_in(index, asked, readable, kept_space());
    EXPECT_EQ(found.code, search_outcome::ok) << found.part << ": " << found.detail;
    return found;
  }
  /// A collection with the prefix NAME/, whose values get the keys NAME/0, NAME/1 and so on.
  void add_collection(const std::string& name, collection_settings settings,
                      const std::vector<std::string>& records) {
    settings.prefix = name + "/";
    ASSERT_TRUE(validate(collection_change{name, settings}));
    change(name, settings);
    for (std::size_t i = 0; i < records.size(); ++i)
      put(settings.prefix + std::to_string(i), records[i]);
  }
  keys find(std::string query, std::string collection = {}) const {
    search_request asked;
    asked.query = std::move(query);
    asked.collection = std::move(collection);
    asked.limit = 100;
    return keys_of(answer(asked));
  }
};

inline const embedding_model model_of_nodes{embedding_provider::http, "two", 2};

/// Feeds its catalog encoded vectors, as the indexer does.
struct model_store : store {
  explicit model_store(const embedding_model& of_cluster = model_of_nodes) {
    EXPECT_TRUE(index.use_model(of_cluster, vector_settings{}));
  }
  void put_passages(const std::string& key, std::string_view text, const passage_vectors& made) {
    const auto type = text.starts_with('{') ? media_type::json : media_type::text;
    index.put(key, blob{text}, type, revision_t{1});
    const auto stored = encode_vectors(made);
    ASSERT_TRUE(index.adopt_embedding(key, revision_t{1}, stored) ||
                index.put_embedding(key, revision_t{1}, made.passages, made.vectors, stored));
  }
  void set_model(const std::string& name, std::optional<embedding_model> model) {
    change(name, collection_settings{.prefix = name + "/", .model = std::move(model)});
  }
};

inline search_request plain_ask_of(std::string query, bool as_you_type = false) {
  search_request asked;
  asked.query = std::move(query);
  asked.as_you_type = as_you_type;
  return asked;
}

inline std::vector<std::string> marked_in(const search_hit& hit) {
  std::vector<std::string> words;
  for (const auto& snippet : hit.highlights)
    for (const auto& [begin, end] : snippet.marks)
      words.push_back(snippet.text.substr(begin, end - begin));
  return words;
}

} // namespace troupe::search
