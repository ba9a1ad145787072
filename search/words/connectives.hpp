#pragma once

// Other spellings of AND, OR and NOT. Most of them are also words or punctuation that people look for, so
// their neighbours decide.

#include "search/words/query_lexer.hpp"

#include <optional>
#include <vector>

namespace troupe::search {

/// Changes the type of the words that are meant as operators: && and || between any two items, or anywhere
/// `in_filter`; "and", "or", & and | between conditions on fields; "not", ! and ~ before such a condition,
/// unless they follow an item that is no condition. A ! always negates a condition or an opening parenthesis
/// that it touches, and `in_filter` also a quoted text. Precondition: the last lexeme has type `end`.
void mark_connectives(std::vector<lexeme>& lexemes, bool in_filter);

} // namespace troupe::search
