#pragma once

// Finds the parts of a filter that have a reading, but probably not the one that was meant. They are refused
// with the spellings that work. No verdict depends on stored values.

#include "search/words/query_lexer.hpp"

#include <optional>
#include <span>

namespace troupe::search {

/// Returns a problem if the word `all[at]`, which has no quotation marks, seems to be the rest of a value or
/// of a condition, as in `city!=New York` and `in_stock`. Words with `*` or `~` pass, because they cannot be
/// quoted. `has_field` says that the word follows a colon, or is inside `title:(...)`; then only a lower-case
/// operator is a problem. The last lexeme has the type `end`.
std::optional<query_problem> stray_word(std::span<const lexeme> all, std::size_t at, bool has_field);

/// Returns a problem if the value of a comparison looks like a list or a pattern, as in `colour=red,blue`, or
/// is a number that would be rounded. `read` is what comparison_leaf() has made of `sign` and `value`.
std::optional<query_problem> ambiguous_value(const query_node& read, const lexeme& sign, const lexeme& value);

} // namespace troupe::search
