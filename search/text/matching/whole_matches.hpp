#pragma once

// Finds the documents of which a whole text is what was typed, or what was probably meant.

#include "search/text/matching/match_finder.hpp"

#include <functional>

namespace troupe::search {

/// Returns what index_view::completions_of() does.
using completer = std::function<const std::vector<completion>&(const std::string& beginning)>;

/// For a node of type `whole`. In ascending order of slots, each with its best text. The index does not know
/// the field of a text, so with chosen fields a text counts if one of them has as many words.
std::vector<weighted_match> find_wholes(const index_view& view, const query_node& whole,
                                        const field_choice& fields, const completer& completions_of);

} // namespace troupe::search
