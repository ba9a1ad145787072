#pragma once

// Executes queries on a view of an index: the best documents, all matching documents, and the explanation of
// a score.

#include "search/text/index_view.hpp"
#include "search/text/text_index.hpp"

#include <functional>
#include <span>

namespace troupe::search {

text_answer find_best(const index_view& view, const text_settings& settings, const text_request& ask);
text_answer find_best_with_ties(const index_view& view, const text_settings& settings,
                                const text_request& ask);
/// Calls use(slot, score) for the matches. It returns a score below which matches may be skipped from then
/// on.
void each_match(const index_view& view, const text_settings& settings, const text_request& ask,
                const std::function<double(slot_t, double)>& use);
/// The score of a text of average length that has each word of the query once; 0 if nothing matches.
double typical_score(const index_view& view, const text_request& ask);
slot_set find_all(const index_view& view, const text_settings& settings, const text_request& ask);
bool has_matches(const index_view& view, const text_settings& settings, const text_request& ask,
                 std::size_t count);
std::vector<std::vector<score_addend>> explain_scores(const index_view& view, const text_settings& settings,
                                                      const text_request& ask, std::span<const doc_id> docs);

} // namespace troupe::search
