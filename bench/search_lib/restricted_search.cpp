#include "restricted_search.hpp"

#include "search/engine/catalog_search.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <optional>
#include <string>
#include <vector>

namespace {

using namespace troupe;

struct caller {
  const char* name;
  key_ranges readable;
  std::string collection;
  std::vector<double> micros = {}; ///< of a search, by round
};

std::optional<search::catalog> catalog_with(std::span<const float> vectors, std::uint32_t dimension) {
  search::engine_settings settings;
  settings.vectors.emplace().dimension = dimension;
  auto index = search::catalog::make(settings);
  if (!index) return std::nullopt;
  collection_table table;
  std::vector<std::string> embed_anew;
  table.apply({"a", collection_settings{"a/"}}, index_t{1}, embed_anew);
  table.apply({"b", collection_settings{"b/"}}, index_t{2}, embed_anew);
  index->use(table);
  for (std::size_t n = 0; n < vectors.size() / dimension; ++n) {
    const auto key =
        (n % 2 == 0 ? "a/" : "b/") + std::string{n % 100 == 0 ? "closed/" : "open/"} + std::to_string(n);
    const auto v = vectors.subspan(n * dimension, dimension);
    const revision_t revision{n + 1};
    index->put(key, blob{"value " + std::to_string(n)}, media_type::text, revision);
    if (!index->put_embedding(key, revision, {{0, 5}}, v, encode_vectors({{{0, 5}}, {v.begin(), v.end()}})))
      return std::nullopt;
  }
  while (index->merge_some()) {
  }
  return *std::move(index);
}

} // namespace

bool measure_restricted_search(std::span<const float> vectors, std::uint32_t dimension, std::size_t queries,
                               int rounds) {
  const auto values = vectors.size() / dimension - queries;
  const auto index = catalog_with(vectors.first(values * dimension), dimension);
  if (!index) return false;
  std::vector<caller> callers{{"administrator_us", key_ranges{{""}}, ""},
                              {"administrator_in_collection_us", key_ranges{{""}}, "a"},
                              {"reader_of_collection_us", key_ranges{{"a/"}}, ""},
                              {"reader_of_most_of_collection_us", key_ranges{{"a/open/"}}, ""}};
  search::workspace space;
  search_request request;
  request.mode = search_mode::semantic;
  request.limit = 10;
  for (int round = 0; round < rounds; ++round)
    for (auto& who : callers) {
      request.collection = who.collection;
      const auto start = std::clock();
      for (std::size_t n = 0; n < queries; ++n) {
        const auto query = vectors.subspan((values + n) * dimension, dimension);
        request.vector.assign(query.begin(), query.end());
        if (search_in(*index, request, &who.readable, &space).hits.size() != request.limit) return false;
      }
      const auto seconds = static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
      who.micros.push_back(1e6 * seconds / static_cast<double>(queries));
    }
  std::printf("{\"values\": %zu, \"dimension\": %u", values, dimension);
  for (auto& who : callers) {
    std::ranges::sort(who.micros);
    std::printf(", \"%s\": %.1f", who.name, who.micros[who.micros.size() / 2]);
  }
  std::printf("}\n");
  return true;
}
