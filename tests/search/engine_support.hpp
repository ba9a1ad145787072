#pragma once

// Small engines, and short forms of requests to them.

#include "search/engine/engine.hpp"
#include "search/engine/workspace.hpp"
#include "vector_support.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace troupe::search {

/// Like a search worker's, it outlives changes and engines.
inline workspace* kept_space() {
  static workspace space;
  return &space;
}

inline engine_settings plain_settings(std::uint32_t dimension = 4) {
  engine_settings s;
  s.text->words.language = "none";
  if (dimension == 0) return s;
  s.vectors.emplace();
  s.vectors->dimension = dimension;
  return s;
}

inline engine make_engine(const engine_settings& settings = plain_settings()) {
  auto made = engine::make(settings);
  if (!made) throw std::runtime_error(made.error().detail);
  return std::move(*made);
}

inline void put_text(engine& e, std::string_view key, std::string_view text, std::uint64_t revision) {
  e.put(key, blob{text}, media_type::text, revision_t{revision});
}

inline void put_json(engine& e, std::string_view key, std::string_view json, std::uint64_t revision) {
  e.put(key, blob{json}, media_type::json, revision_t{revision});
}

/// Stores one vector, for one passage.
inline void put_embedding(engine& e, std::string_view key, std::uint64_t revision,
                          const std::vector<float>& vector) {
  ASSERT_TRUE(e.put_embedding(key, revision_t{revision}, {{0, 1'000}}, vector).has_value());
}

inline search_request text_ask_of(std::string query) {
  search_request ask;
  ask.query = std::move(query);
  ask.syntax = search_syntax::query;
  return ask;
}

inline search_request semantic_ask_of(std::vector<float> vector) {
  search_request ask;
  ask.mode = search_mode::semantic;
  ask.vector = std::move(vector);
  return ask;
}

inline search_request hybrid_ask_of(std::string query, std::vector<float> vector) {
  search_request ask;
  ask.mode = search_mode::hybrid;
  ask.query = std::move(query);
  ask.syntax = search_syntax::query;
  ask.vector = std::move(vector);
  return ask;
}

inline search_result answer_of(const engine& e, const search_request& ask) {
  auto found = e.search(ask, nullptr, kept_space());
  EXPECT_EQ(found.code, search_outcome::ok) << found.part << ": " << found.detail;
  return found;
}

/// The part of a request that is at fault; empty: it is answered.
inline std::string fault_of(const engine& e, const search_request& ask) {
  return e.search(ask).part;
}

inline std::vector<std::string> keys_of(const search_result& answer) {
  std::vector<std::string> keys;
  for (auto& hit : answer.hits)
    keys.push_back(hit.key);
  return keys;
}

using keys = std::vector<std::string>;

} // namespace troupe::search
