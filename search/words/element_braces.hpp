#pragma once

// The braces of a condition on one element, as in `comments.{author=ada internal=true}`.

#include "search/words/query_scanner.hpp"

#include <span>

namespace troupe::search {

/// Reads `name.{`, and returns the name, whose lexeme ends behind the brace. Returns nothing if something
/// else begins at `in`.
std::optional<lexeme> element_opening(query_scanner in);

/// Returns the offset of the brace that closes an element whose condition begins at `at`, if there is one.
std::optional<std::size_t> closing_brace(std::string_view text, std::size_t at);

/// Puts the name of an element before the names of the fields and elements within its braces.
void qualify_names(const lexeme& element, std::span<lexeme> inside);

} // namespace troupe::search
