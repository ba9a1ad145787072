#pragma once

// A search runs in three stages: prepare(), rank() and present(). Take a text search in English for the plain
// query "red sandlas", with the filter `price<50`, a facet on `brand`, offset 10 and limit 10.
//
// 1. prepare() works out what the request means in one engine. It evaluates `price<50` to a set of slots. No
//    value has "sandlas", so it corrects that to "sandals" and builds a query tree for "red" AND "sandal"
//    (the stem). If too few values have both words, the tree also accepts those with one of them. The tree,
//    the set, the sort order and the boosts make up the search_plan.
// 2. rank() runs the plan against the indexes. It scores the matches in the set with BM25 and keeps the best
//    20 (offset + limit), as document numbers with scores. It also counts all matches, in total and by brand.
//    In a hybrid search it would fuse the scores with vector similarities (fusion.hpp).
// 3. present() skips the first 10 hits. For the others it looks up key and value, and highlights "red" and
//    "sandals". The answer has these hits, the counts, the correction and any warnings.
//
// engine::search() calls the stages in turn. For several engines, merged_search() prepares each, and calls
// the other stages once.
//
// Each stage returns a value, and changes nothing but the workspace. Ranked hits point to their plan, so a
// plan must not be moved or destroyed until they have been presented.

#include "search/engine/fusion.hpp"

namespace troupe::search {

/// A value, or the bad_search() that answers the request.
template <class T>
using or_refusal = boost::system::result<T, search_result>;

/// Parses the request and evaluates its filter. Refuses a request that has a mistake or needs an index that
/// the engine lacks, but leaves it to rank() to refuse a query vector with the wrong size or invalid numbers.
/// The plan refers to the engine, request, key ranges and workspace of `context`, which must outlive it. It
/// is valid only until the engine changes or the workspace is trimmed.
/// Precondition: check_search() accepts the request, apart from its limit.
or_refusal<search_plan> prepare(search_context context);
/// A sort would mix the values that are merely similar with those that were asked for. So in a hybrid search
/// that is sorted by a field, this leaves only the complete matches, if any plan has some. Call it after
/// prepare(). With search_request::fill, so many are needed.
void prefer_complete_matches(std::span<search_plan> plans);

/// Finds, scores, orders and counts the hits of all plans together, up to the end of the page. Refuses a
/// query vector that the vector index rejects, a facet that cannot be counted, words in a field that is not
/// searched, and Unix times of a doubtful unit. Precondition: `plans` is
/// not empty.
or_refusal<ranked_result> rank(std::span<const search_plan> plans);

/// Builds the answer from the ranked hits. It takes `limit` of them behind the first `offset`, and adds keys,
/// values, highlights, explanations, groups and warnings. The hits may come from any of these plans. It
/// refuses what comparison_warnings() does. Precondition: `plans` is not empty.
search_result present(std::span<const search_plan> plans, ranked_result ranked, std::size_t offset,
                      std::size_t limit);

} // namespace troupe::search
