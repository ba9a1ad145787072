#pragma once

// Conditions on fields, also as SQL, JavaScript, Python, Lucene, Typesense and Meilisearch spell them. Each
// becomes lexemes of the query language: `size IN [1, 2]` is `(size=1 OR size=2)`.

#include "search/words/query_lexer.hpp"

#include <cstddef>
#include <string_view>
#include <variant>
#include <vector>

namespace troupe::search {

struct no_condition {};

/// Reads the condition that begins at byte `at` of a text in UTF-8. Returns its lexemes, of which the last
/// ends where the condition does. Returns no_condition if the lexer should read the text itself, as with
/// `name:word`; but `in_filter` it reads `name:true` and `name:1.5`, which no word would find. Returns a
/// problem for a malformed condition, and `in_filter` for a spelling that troupe has no equivalent of.
///
/// `in_filter` says that the text is a filter, not a query. Only then are `price IS NULL`, `stock: 0` and
/// `made in (china)` read, because a query may be looking for these words.
std::variant<no_condition, std::vector<lexeme>, query_problem> read_condition(std::string_view text,
                                                                              std::size_t at, bool in_filter);

} // namespace troupe::search
