#pragma once

// The values that the stages of a search pass on (stages.hpp).

#include "search/engine/boost_decay.hpp"
#include "search/text/columns/collation.hpp"
#include "search/text/columns/field_counts.hpp"
#include "search/text/columns/field_order.hpp"
#include "search/text/columns/field_places.hpp"
#include "search/text/columns/score_boosts.hpp"
#include "search/text/columns/sort_value.hpp"
#include "search/text/field_values.hpp"

namespace troupe::search {

template <class T>
const T* or_null(const std::optional<T>& value) {
  return value ? &*value : nullptr;
}

/// The parsed query. "Plain" marks the members that are set only for the plain syntax, and "plain and hybrid"
/// those that need the hybrid mode as well.
struct planned_query {
  /// What is matched and scored. In a semantic search it serves only rules and highlights, and may be none.
  std::optional<query_node> tree;
  /// Plain: matches the values that have all words. Set only if `tree` also finds values with some of them.
  std::optional<query_node> all_words;
  /// Plain and hybrid: matches the values in which a whole text equals the query.
  std::optional<query_node> whole;
  std::vector<search_correction> corrections; ///< plain: the mistyped words, and what replaces them
  /// Plain and hybrid: a value with only some of the words gets a score for them, but they do not make it a
  /// hit.
  bool needs_all_words = false;
  bool needs_words = false; ///< hybrid: meaning alone makes no value a hit
};

/// The documents that may be hits. A set that is none or null excludes no document of the view.
struct planned_filter {
  /// Those of search_request::keys that the view has. Without a text index there is no view, and it also
  /// stands for the prefix and the readable keys.
  std::optional<doc_set> within;
  std::optional<slot_set> unfiltered; ///< the same as slots
  /// Those of them that the filter, `near`, `box` and hiding rules leave. In a text search without rules, it
  /// may lack those that do not match the query.
  std::optional<slot_set> filtered;
  std::vector<doc_id> pinned;         ///< in the order of the rules; all are in passing()
  std::optional<field_places> places; ///< the geographic points in the field of search_request::near
  std::optional<query_node> tree;     ///< search_request::filter, parsed
  std::optional<doc_id> liked;  ///< the document of search_request::like; never a hit, even if in a set above
  std::vector<plan_step> steps; ///< for search_result::plan

  /// Returns the slots that may be hits, or null if all readable ones may.
  const slot_set* passing() const { return filtered ? &*filtered : or_null(unfiltered); }
  /// Returns the slots among which matches are counted for search_request::fill; null stands for all readable
  /// ones. By default `fill` ignores the filter, or filtering by a facet value would find more than the facet
  /// has counted.
  const slot_set* counted_for_fill(const search_request& request) const {
    return fills_by_default(request) ? or_null(unfiltered) : passing();
  }
};

/// What decides the place of a hit among others.
struct hit_position {
  std::uint32_t order_mark = 0; ///< the planned_order::mark of its search
  std::uint32_t pin = 0;        ///< as in ranked_hit
  std::vector<sort_value> values;
  std::string key;
};

struct planned_order {
  std::vector<sort_key> asked; ///< the sort keys of the request; empty: by score
  /// `asked`, or the score if that is empty, followed by the tie-break. Without a tie-break it equals
  /// `asked`.
  std::vector<sort_key> keys;
  std::optional<collation> alphabet; ///< orders strings; none: the default order
  // prepare_pages() sets these three.
  std::vector<std::string> numeric_fields; ///< those whose numerals are sorted as numbers
  std::optional<std::uint32_t> mark;       ///< differs between orders; none: hits get no positions
  std::optional<hit_position> after;       ///< only what follows it is a hit

  string_order strings_of(const sort_key& key) const {
    return {or_null(alphabet), std::ranges::contains(numeric_fields, key.field)};
  }
  /// Returns whether the order depends on scores, so that they have to be computed.
  bool has_scores() const {
    return asked.empty() || std::ranges::count(asked, sort_by_score, &sort_key::field) > 0;
  }
};

struct planned_boosts {
  std::optional<score_boosts> factors;   ///< none if there are no boosts, or the order needs no scores
  std::vector<query_node> asked;         ///< the request's own boosts, without the collection's; for warnings
  std::vector<boost_decay> asked_decays; ///< likewise, for those that decay
};

/// What a request means in one engine. prepare() makes it.
struct search_plan : search_context {
  planned_query query;
  planned_filter filter;
  planned_order order;
  planned_boosts boosts;

  /// Returns a request for the best `hits_max` matches of the query that pass the filter. It includes the
  /// boosts only in a text search; hybrid scores are boosted after fusion. It points into the plan.
  /// Precondition: `query.tree` is set.
  text_request text_search(std::size_t hits_max) const {
    auto ask = matching_in_fields(*query.tree, filter.passing());
    ask.hits_max = hits_max;
    ask.key_of = corpus::key_of;
    ask.keys = &index.docs;
    ask.in_key_order = index.docs.in_key_order();
    if (!wants_vectors()) ask.boosts = or_null(boosts.factors);
    return ask;
  }
  /// Returns the filter, and the query if it is in the query language, each with the name of its parameter. A
  /// tree that the search lacks is null.
  std::array<std::pair<const char*, const query_node*>, 2> conditions() const {
    const bool has_query = wants_text() && request.syntax == search_syntax::query;
    return {{{"filter", or_null(filter.tree)}, {"q", has_query ? or_null(query.tree) : nullptr}}};
  }
  /// Returns the documents that pass the filter and match `wanted` in the searched fields.
  slot_set slots_matching(const query_node& wanted) const {
    return index.text->slots_matching(matching_in_fields(wanted, filter.passing()));
  }
};

/// Returns the values that the plans of one search can see, whatever its query and its filter find.
inline field_values visible_values(std::span<const search_plan> plans) {
  field_values values{plans.front().pacing};
  for (const auto& p : plans)
    if (p.index.text) values.add(p.inverted(), p.view()->visible());
  return values;
}

/// A hit before its answer is built. Scores and ranks are as in search_explanation.
struct ranked_hit {
  const search_plan* plan = nullptr; ///< the plan of the engine that has found this hit
  doc_id doc = 0;
  bool has_vector = false; ///< its vector was compared with the query
  /// It lacks some words, and so follows other engines' hits that have all. It is set only among several
  /// engines, in a text search without boosts.
  bool is_partial = false;
  double score = 0;
  double text_score = 0;
  double vector_score = 0;
  std::uint32_t text_rank = 0;
  std::uint32_t vector_rank = 0;
  std::uint32_t passage = 0;
  /// Its rank among the pinned hits, from 1. It is 0 if the hit is not pinned, or if the first sort key of
  /// the request is not the score.
  std::uint32_t pin = 0;
  std::uint32_t group = 0; ///< with search_request::distinct: as slot_groups::of(), for all engines alike
  std::vector<sort_value> order_values = {}; ///< for each of planned_order::keys
};
using hit_list = std::vector<ranked_hit>;

/// Returns the first hits among a set of slots, in their order, at most as many as the second argument says.
using hit_finder = std::function<hit_list(const slot_set&, std::size_t)>;

/// All matches of a plan, grouped by the field of search_request::distinct.
struct grouped_matches {
  const search_plan* plan;
  slot_set found;
  slot_groups groups;
  hit_finder first; ///< ranks any subset of `found`
};

/// What rank() returns.
struct ranked_result {
  hit_list hits;                        ///< in order, from the very first to the end of the page
  search_result summary;                ///< total, facets, corrections and warnings
  std::vector<grouped_matches> grouped; ///< one for each plan; empty without search_request::group_size
};

/// Returns how many hits have to be ranked: those of the page and all before it. Without a page it is still
/// one, since the first hit decides the corrections, and the nearest vector what is relevant.
inline std::size_t page_end(const search_request& request) {
  return std::max<std::size_t>(1, std::size_t{request.offset} + request.limit);
}

} // namespace troupe::search
