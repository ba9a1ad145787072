#pragma once

// The values that the stages of a search pass on (stages.hpp).

#include "search/engine/boost_decay.hpp"
#include "search/text/columns/collation.hpp"
#include "search/text/columns/field_counts.hpp"
#include "search/text/columns/field_places.hpp"
#include "search/text/columns/score_boosts.hpp"
#include "search/text/columns/sort_value.hpp"

namespace troupe::search {

template <class T>
const T* or_null(const std::optional<T>& value) {
  return value ? &*value : nullptr;
}

struct planned_query {
  std::optional<query_node> tree;         ///< semantic: only for rules and highlights, and may be none
  std::optional<query_node> all_words;    ///< plain, if `tree` finds values with only some of them
  std::optional<query_node> whole;        ///< plain, hybrid: finds values of which a text is the query itself
  std::vector<query_node> optional_words; ///< plain: the stop words that a match need not have
  std::vector<search_correction> corrections;
  bool needs_all_words = false; ///< hybrid: some of the words add to a score, but make no hit
};

/// The documents that may be hits. A set that is none excludes nothing that the view shows.
struct planned_filter {
  std::optional<doc_set> within;      ///< readable, with the prefix, and among search_request::keys
  std::optional<slot_set> unfiltered; ///< the same as slots
  std::optional<slot_set> filtered;   ///< those that the filter, places and hiding rules leave
  std::vector<doc_id> pinned;         ///< in their order; all are passing()
  std::optional<field_places> places; ///< in the field of search_request::near
  std::optional<query_node> tree;     ///< of search_request::filter
  std::vector<std::string> words;     ///< of `tree`, without a field
  std::optional<doc_id> liked;        ///< search_request::like; no hit, even if the sets above have it

  const slot_set* passing() const { return or_null(filtered ? filtered : unfiltered); }
  /// By default `fill` ignores the filter, or a facet's filter would find more than it has counted.
  const slot_set* counted_for_fill(const search_request& request) const {
    return !request.fill || request.fill_before_filter ? or_null(unfiltered) : passing();
  }
};

struct planned_order {
  std::vector<sort_key> asked; ///< empty: by score
  std::vector<sort_key> keys;  ///< with the tie-break; empty: by score alone
  std::optional<collation> alphabet;

  bool has_scores() const {
    return asked.empty() || std::ranges::count(asked, sort_by_score, &sort_key::field) > 0;
  }
};

struct planned_boosts {
  std::optional<score_boosts> factors; ///< none also if the order needs no scores
  std::vector<query_node> asked;       ///< the conditions of the request
  std::vector<boost_decay> asked_decays;
};

/// What a request means in one engine.
struct search_plan : search_context {
  planned_query query;
  planned_filter filter;
  planned_order order;
  planned_boosts boosts;

  /// Asks for the best matches of the query that pass the filter. Hybrid scores are boosted after fusion.
  text_request text_search(std::size_t hits_max) const {
    auto ask = matching_in_fields(*query.tree, filter.passing());
    ask.hits_max = hits_max;
    ask.key_of = corpus::key_of;
    ask.keys = &index.docs;
    ask.in_key_order = index.docs.in_key_order();
    if (!wants_vectors()) ask.boosts = or_null(boosts.factors);
    return ask;
  }
  /// The documents that pass the filter and match in the searched fields.
  slot_set slots_matching(const query_node& wanted) const {
    return index.text->slots_matching(matching_in_fields(wanted, filter.passing()));
  }
};

/// A hit before its answer is built. Scores and ranks are as in search_explanation.
struct ranked_hit {
  const search_plan* plan = nullptr; ///< that has found it
  doc_id doc = 0;
  bool has_vector = false; ///< that was compared with the query
  bool is_partial = false; ///< it lacks some words, and follows other engines' hits that have all
  double score = 0;
  double text_score = 0;
  double vector_score = 0;
  std::uint32_t text_rank = 0;
  std::uint32_t vector_rank = 0;
  std::uint32_t passage = 0;
  std::uint32_t pin = 0;                     ///< its place among the pinned hits, from 1; 0: it is none
  std::vector<sort_value> order_values = {}; ///< for each of planned_order::keys
};
using hit_list = std::vector<ranked_hit>;

/// Returns the first hits of a set, at most so many.
using hit_finder = std::function<hit_list(const slot_set&, std::size_t)>;

/// All matches of a plan, by the field of `distinct`.
struct grouped_matches {
  const search_plan* plan;
  slot_set found;
  slot_groups groups;
  hit_finder first;
};

struct ranked_result {
  hit_list hits;                        ///< in their order, up to the end of the page
  search_result summary;                ///< total, facets, corrections and warnings
  std::vector<grouped_matches> grouped; ///< with search_request::group_size: of each plan
};

inline std::size_t page_end(const search_request& request) {
  return std::size_t{request.offset} + request.limit;
}

} // namespace troupe::search
