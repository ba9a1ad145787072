#pragma once

// Parses the query language (docs/reference/queries.md): words (all of them), OR, -word, "phrases", prefix*,
// fuzzy~1 and ~2, parentheses, field:word, and filters on JSON fields (price<20, tags=blue, "in stock"=true).

#include "search/words/analyzer.hpp"
#include "search/words/query_tree.hpp"

#include <optional>
#include <string_view>
#include <variant>

namespace troupe::search {

/// A problem if the query is empty, has unbalanced quotes or parentheses, only excludes, or exceeds the
/// limits of search/words/query_tree.hpp. `now_ms` is the Unix time of `now`, which is refused without it.
std::variant<query_node, query_problem> parse_query(std::string_view text, analyzer& words,
                                                    std::optional<std::int64_t> now_ms = {});

/// The same language for a filter, where an empty text matches everything and a text may only exclude. A word
/// needs a field or quotation marks.
std::variant<query_node, query_problem> parse_filter(std::string_view text, analyzer& words,
                                                     std::optional<std::int64_t> now_ms = {});
/// A filter without the refusals of search/words/ambiguities.hpp, because collections store such conditions.
std::variant<query_node, query_problem> parse_boost_condition(std::string_view text, analyzer& words,
                                                              std::int64_t now_ms);
/// A filter that also takes long lists: see limits::search_list_max.
std::variant<query_node, query_problem> parse_search_filter(std::string_view text, analyzer& words,
                                                            std::int64_t now_ms);
/// The same for a change. It refuses the parts that a search ignores: those without words, and empty elements
/// of an array.
std::variant<query_node, query_problem> parse_whole_filter(std::string_view text, analyzer& words,
                                                           std::int64_t now_ms);
/// The filter of a signed token. It may only compare, and not with `now`, so that it judges a value alike
/// wherever and whenever it is asked.
std::variant<query_node, query_problem> parse_token_filter(std::string_view text, analyzer& words);

} // namespace troupe::search
