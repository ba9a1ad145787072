#pragma once

// Reads a filter that is written as a JSON array. All its elements must match. An element that is itself an
// array matches if any of its own elements does.

#include "search/words/query_lexer.hpp"

#include <string_view>
#include <variant>
#include <vector>

namespace troupe::search {

/// Returns whether a filter begins like a JSON array of strings, or like an object with a member.
/// split_json_filter() refuses objects, with advice.
bool is_json_filter(std::string_view filter);

/// Splits such a filter into lexemes, as split_filter() does for a text; `of_search` is passed on to that and
/// may be null. Each element is split alone, so that no quote or parenthesis in it reaches into another one.
/// Its lexemes get the byte range of the whole element. Blank strings, and arrays with nothing else, are left
/// out. Returns a problem for anything but an array of strings and of arrays of strings, and for an element
/// that split_filter() refuses or whose parentheses are not in pairs. Precondition: `filter` is UTF-8.
std::variant<std::vector<lexeme>, query_problem> split_json_filter(std::string_view filter,
                                                                   filter_usage* of_search);

} // namespace troupe::search
