#pragma once

// The English plurals that Snowball's stemmer does not join with their singulars: TVs, menus, lenses.

#include "search/words/word_lists.hpp"

namespace troupe::search {

/// Returns the term of a folded word, given the stemmer's `stem` of it, and the language's correct `words`.
/// The result is `stem` or a beginning of `word`.
std::string_view with_english_plural(std::string_view word, std::string_view stem, const word_list& words);

} // namespace troupe::search
