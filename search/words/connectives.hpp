#pragma once

// Other spellings of AND, OR and NOT. Most of them are also words or punctuation that people look for, so
// their neighbours decide.

#include "search/words/query_lexer.hpp"

#include <optional>
#include <vector>

namespace troupe::search {

/// Turns words into operators: && and || between any two items; and, or, & and | between conditions on
/// fields; not, ! and ~ before one. The last lexeme must have type `end`.
void mark_connectives(std::vector<lexeme>& lexemes, bool in_filter);

} // namespace troupe::search
