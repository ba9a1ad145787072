#pragma once

// A filter as a JSON array: all of its elements must match, and at least one of an array inside it.

#include "search/words/query_lexer.hpp"

#include <string_view>
#include <variant>
#include <vector>

namespace troupe::search {

/// Whether a filter begins like a JSON array of strings, or like an object.
bool is_json_filter(std::string_view filter);

/// As split_filter(). Each element is split alone, so that no sign in it reaches into another one; its
/// lexemes have the place of the whole element. Blank elements are left out. Precondition: `filter` is UTF-8.
std::variant<std::vector<lexeme>, query_problem> split_json_filter(std::string_view filter,
                                                                   filter_usage* of_search);

} // namespace troupe::search
