#include "command/check_search.hpp"

#include "base/ascii.hpp"
#include "base/floats.hpp"
#include "command/facet_options.hpp"
#include "command/limits.hpp"
#include "command/ranking_options.hpp"
#include "command/several_searches.hpp"
#include "command/sort_text.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

namespace troupe {

namespace {

using problem = std::optional<search_result>;

problem bad(std::string part, std::string detail) {
  return bad_search(std::move(part), std::move(detail));
}

problem check_length(const char* part, const std::string& text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return {};
  auto place = [](std::size_t at) {
    return static_cast<std::uint32_t>(std::min<std::size_t>(at, UINT32_MAX));
  };
  return bad_search(
      part, std::to_string(text.size()) + " bytes are too long, the limit is " + std::to_string(bytes_max),
      place(bytes_max), place(text.size()));
}

problem check_name(const char* part, const std::string& field) {
  if (field.empty()) return bad(part, "a field needs a name");
  return check_length(part, field, limits::search_query_bytes_max);
}

problem check_count(const char* part, std::size_t count, std::size_t most) {
  if (count <= most) return {};
  return bad(part, "there are " + std::to_string(count) + ", the limit is " + std::to_string(most));
}

problem check_page(const search_request& r) {
  if (r.limit > limits::search_limit_max)
    return bad("limit", "must be at most " + std::to_string(limits::search_limit_max));
  if (r.limit == 0 && (r.paged || !r.cursor.empty() || r.matches_from))
    return bad("limit", "must be at least 1 to turn pages");
  if (!r.snapshot && !r.paged && r.cursor.empty()) return bad("snapshot", "it needs paged");
  if (r.cursor.empty() && std::uint64_t{r.offset} + r.limit > limits::search_results_max)
    return bad("offset", "offset plus limit must be at most " + std::to_string(limits::search_results_max));
  return check_length("cursor", r.cursor, limits::search_cursor_bytes_max);
}

problem check_weights(const search_request& r) {
  auto wrong = [](double weight) { return !std::isfinite(weight) || weight < 0; };
  if (wrong(r.text_weight)) return bad("text_weight", "a weight must be a number of at least 0");
  if (wrong(r.vector_weight)) return bad("vector_weight", "a weight must be a number of at least 0");
  if (r.mode == search_mode::hybrid && r.text_weight == 0 && r.vector_weight == 0)
    return bad("text_weight", "one of the two weights has to be above 0");
  return {};
}

problem check_similarity(const search_request& r) {
  if (!r.min_similarity && !r.auto_similarity) return {};
  if (r.mode == search_mode::text)
    return bad("min_similarity", "a text search has none; use mode semantic or hybrid");
  if (r.auto_similarity)
    return r.min_similarity ? bad("min_similarity", "it is auto or a number") : problem{};
  return std::isfinite(*r.min_similarity) ? problem{} : bad("min_similarity", "it has to be finite");
}

problem check_fields(const search_request& r) {
  if (auto wrong = check_count("fields", r.fields.size(), limits::search_fields_max)) return wrong;
  for (auto& field : r.fields)
    if (auto wrong = check_name("fields", field)) return wrong;
  if (auto wrong = check_count("facets", r.facets.size(), limits::search_facets_max)) return wrong;
  for (auto& facet : r.facets) {
    if (auto wrong = check_name("facets", facet.field)) return wrong;
    if (auto wrong = check_length("facets", facet.query, limits::facet_query_bytes_max)) return wrong;
    if (auto wrong = check_length("facets", facet.zone, limits::facet_query_bytes_max)) return wrong;
    if (auto wrong = problem_of(facet); !wrong.empty()) return bad("facets", std::move(wrong));
  }
  return {};
}

problem check_sort(const search_request& r) {
  if (r.sort.empty())
    return r.then_by.empty() ? problem{} : bad("sort", "secondary sort keys need a primary one");
  if (r.mode == search_mode::semantic && !browses(r))
    return bad("sort", "a semantic search cannot be sorted by a field; use mode hybrid");
  if (const auto keys = r.then_by.size() + 1; keys > limits::sort_keys_max)
    return bad("sort", "there are " + std::to_string(keys) + " keys, the limit is " +
                           std::to_string(limits::sort_keys_max));
  for (const auto& key : sort_keys_of(r)) {
    if (key.field == sort_by_distance && !r.near) return bad("sort", "@distance needs the parameter near");
    if (key.field.starts_with('@') && key.field != sort_by_revision && key.field != sort_by_score &&
        key.field != sort_by_distance)
      return bad("sort", "the only fields that start with @ are @revision, @score and @distance");
    if (auto wrong = check_name("sort", key.field)) return wrong;
  }
  return r.literal_sort ? check_name("sort", r.literal_sort->field) : problem{};
}

/// Query and vector.
problem check_query(const search_request& r) {
  if (auto wrong = check_length("q", r.query, limits::search_query_bytes_max)) return wrong;
  if (r.mode == search_mode::text && !r.vector.empty())
    return bad("vector", "a text search takes no vector; use mode semantic or hybrid");
  if (r.vector.size() > limits::vector_dimension_max)
    return bad("vector", "it has at most " + std::to_string(limits::vector_dimension_max) + " numbers");
  if (!std::isfinite(largest_magnitude(r.vector))) return bad("vector", "its numbers have to be finite");
  if (!r.query.empty() || browses(r)) return {};
  if (r.mode != search_mode::semantic) return bad("q", "a query is required; * matches all values");
  return r.vector.empty() && !r.like ? bad("q", "a semantic search needs a query text or a vector")
                                     : problem{};
}

problem check_groups(const search_request& r) {
  if (!r.group_size) return {};
  if (r.distinct.empty()) return bad("group_size", "it needs distinct, which names the field of the groups");
  if (*r.group_size == 0 || *r.group_size > limits::group_size_max)
    return bad("group_size", "must be between 1 and " + std::to_string(limits::group_size_max));
  if (*r.group_size * (r.offset + r.limit) > limits::search_results_max)
    return bad("group_size",
               "(offset + limit) * group_size must be at most " + std::to_string(limits::search_results_max));
  return {};
}

problem check_page_options(const search_request& r) {
  if ((r.relevant == true || r.relevant_after_filter) && r.mode == search_mode::text)
    return bad(r.relevant == true ? "relevant" : "relevant_after_filter",
               "it has no effect in a text search; use mode semantic or hybrid");
  if (r.relevant_after_filter && (r.min_similarity || r.auto_similarity))
    return bad("relevant_after_filter", "it has no effect beside min_similarity");
  if (auto wrong = check_groups(r)) return wrong;
  if (r.fill > limits::search_results_max)
    return bad("fill", "must be at most " + std::to_string(limits::search_results_max));
  if (r.optional_stop_words == true && (r.mode == search_mode::semantic || r.syntax != search_syntax::plain))
    return bad("optional_stop_words", "it has an effect only on a plain query in mode text or hybrid");
  if (auto wrong = check_length("collection", r.collection, limits::search_query_bytes_max)) return wrong;
  if (auto wrong = check_length("distinct", r.distinct, limits::search_query_bytes_max)) return wrong;
  if (auto wrong = check_count("select", r.select.size(), limits::search_fields_max)) return wrong;
  for (auto& field : r.select)
    if (auto wrong = check_name("select", field)) return wrong;
  return {};
}

problem check_places_and_ranking(const search_request& r) {
  if (r.near)
    if (auto wrong = problem_of(*r.near); !wrong.empty()) return bad("near", std::move(wrong));
  if (r.box)
    if (auto wrong = problem_of(*r.box); !wrong.empty()) return bad("box", std::move(wrong));
  if (auto wrong = problem_of_boosts(r.boosts); !wrong.empty()) return bad("boost", std::move(wrong));
  if (auto wrong = problem_of_collation(r.collation); !wrong.empty())
    return bad("collation", std::move(wrong));
  return {};
}

problem check_vector_options(const search_request& r) {
  if (r.mode == search_mode::text && (r.like || r.passages != 0 || r.ef))
    return bad(r.like ? "like"
               : r.ef ? "ef"
                      : "passages",
               "it has no effect in a text search; use mode semantic or hybrid");
  if (r.text_fallback && r.mode != search_mode::hybrid) return bad("text_fallback", "it needs mode hybrid");
  if (r.passages > limits::hit_passages_max)
    return bad("passages", "must be at most " + std::to_string(limits::hit_passages_max));
  if (r.ef && (*r.ef == 0 || *r.ef > limits::search_ef_max))
    return bad("ef", "must be between 1 and " + std::to_string(limits::search_ef_max));
  if (!r.like) return {};
  if (!r.vector.empty()) return bad("like", "give like or vector, not both");
  return r.like->empty() ? bad("like", "it needs a key")
                         : check_length("like", *r.like, limits::key_bytes_max);
}

problem check_filter_and_keys(const search_request& r) {
  if (r.matches_from && (r.keys || r.include_vectors))
    return bad(r.keys ? "keys" : "include_vectors", "a change by filter does not support it");
  if (r.keys) {
    if (auto wrong = check_count("keys", r.keys->size(), limits::search_list_max)) return wrong;
    for (const auto& key : *r.keys)
      if (auto wrong = check_length("keys", key, limits::key_bytes_max)) return wrong;
  }
  if (auto wrong = check_count("patch", r.patched_fields.size(), limits::patched_fields_max)) return wrong;
  if (r.strict && !r.matches_from) return bad("strict", "it belongs to a change by filter");
  return check_length("filter", r.filter, limits::search_filter_bytes_max);
}

/// Without the further searches.
problem check_one_search(const search_request& r) {
  if (auto wrong = check_page(r)) return wrong;
  if (!r.cursor.empty()) return {};
  if (auto wrong = check_vector_options(r)) return wrong;
  if (auto wrong = check_query(r)) return wrong;
  if (auto wrong = check_filter_and_keys(r)) return wrong;
  if (auto wrong = check_length("prefix", r.prefix, limits::key_bytes_max)) return wrong;
  if (auto wrong = check_weights(r)) return wrong;
  if (auto wrong = check_similarity(r)) return wrong;
  if (auto wrong = check_sort(r)) return wrong;
  if (!r.snapshot && !is_resumable(r)) return bad("snapshot", "without one, " + std::string{resumable_needs});
  if (auto wrong = check_page_options(r)) return wrong;
  if (auto wrong = check_places_and_ranking(r)) return wrong;
  return check_fields(r);
}

problem check_one_of_several(const search_request& r, bool is_first) {
  if (auto wrong = check_no_cursor(r)) return wrong;
  if (!is_first && !r.further.empty()) return bad("further", "searches cannot be nested");
  return check_one_search(r);
}

} // namespace

bool is_blank_or_star(std::string_view query) {
  const auto text = ascii::trimmed(query);
  return text.empty() || text == "*" || text == "*:*";
}

bool asks_for_all(const search_request& r) {
  if (!ascii::trimmed(r.query).empty()) return is_blank_or_star(r.query);
  return !r.filter.empty() || !r.facets.empty() || !r.sort.empty() || !r.prefix.empty() ||
         !r.collection.empty() || !r.distinct.empty() || r.near || r.box || r.keys;
}

bool browses(const search_request& r) {
  return r.vector.empty() && !r.like && asks_for_all(r);
}

bool is_resumable(const search_request& r) {
  if (!r.distinct.empty()) return false;
  if (browses(r)) return true;
  const auto is_score = [](const sort_key& key) { return key.field == sort_by_score; };
  return r.mode == search_mode::text && !r.sort.empty() && std::ranges::none_of(sort_keys_of(r), is_score);
}

std::optional<search_result> check_no_cursor(const search_request& r) {
  if (!r.paged && r.cursor.empty()) return {};
  return bad(r.paged ? "paged" : "cursor", "a multi-search does not support cursors; use offset");
}

std::optional<search_result> check_search(const search_request& r) {
  if (r.further.empty()) return check_one_search(r);
  if (auto wrong = check_count("searches", search_count(r), limits::searches_at_once_max)) return wrong;
  for (std::size_t i = 0; i < search_count(r); ++i)
    if (auto wrong = check_one_of_several(search_at(r, i), i == 0))
      return failure_of_search(i, *std::move(wrong));
  return {};
}

} // namespace troupe
