#pragma once

// Matches phrases in which several terms may stand at a position. Each position has a "part"
// (query_node::parts): a word, a prefix, a suffix or an infix.

#include "search/text/matching/match_finder.hpp"

namespace troupe::search {

/// Returns whether a folded word has this prefix, suffix or infix. For a prefix and an infix, the other
/// spellings in query_node::terms count too. Precondition: the part is not of type `word`.
bool fits_part(const query_node& part, std::string_view word);

/// Returns the terms that a part stands for, in ascending order. For a word they may include terms that the
/// view hides. For a suffix or an infix it scans the whole dictionary, unless look_up_part() was called.
std::vector<term_number> terms_of_part(const index_view& view, const query_node& part);

/// Looks up the terms of a suffix or an infix once, and stores the result in the node's `found_terms` and
/// `has_other_forms`.
void look_up_part(const index_view& view, query_node& part);

/// Returns the documents that have the phrase in these fields, in slot order. They may include documents that
/// the view hides. Parts are matched by term, so a word with the stem of a fitting word may match too. Takes
/// any node of type `phrase`; one without parts is passed to the overload for plain terms.
std::vector<found_match> find_phrase(const index_view& view, const query_node& phrase,
                                     const field_choice& fields);

} // namespace troupe::search
