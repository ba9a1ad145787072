#pragma once

// Finds the documents in which a whole text, such as a title, equals what was typed or probably meant.

#include "search/text/matching/match_finder.hpp"

#include <functional>

namespace troupe::search {

/// Supplied by the caller. Returns what index_view::completions_of() does for this prefix.
using completer = std::function<const std::vector<completion>&(const std::string& beginning)>;

/// Returns the matches of a node of type `whole` in slot order, each weighted by its best text, without the
/// documents that the view hides. A text that more than 256 visible documents have counts only if it was
/// typed exactly. A JSON number that equals the query weighs less, and counts only if no visible document has
/// a text that matches exactly. The index does not know the field of a text, so if `fields` names some, a
/// text counts if one of those fields has the same number of words, or, for a number of at least
/// grouped_digits_min digits, up to short_texts::words_max words.
std::vector<weighted_match> find_wholes(const index_view& view, const query_node& whole,
                                        const field_choice& fields, const completer& completions_of);

} // namespace troupe::search
