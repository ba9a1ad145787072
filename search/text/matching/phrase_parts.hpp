#pragma once

// Phrases in which several terms may stand at a position: query_node::parts.

#include "search/text/matching/match_finder.hpp"

namespace troupe::search {

/// Whether a folded word fits a prefix, a suffix or an infix.
bool fits_part(const query_node& part, std::string_view word);

/// The terms of a word, a prefix, a suffix or an infix, ascending. May include those that the view hides if
/// it is a word.
std::vector<term_number> terms_of_part(const index_view& view, const query_node& part);

/// Sets query_node::found_terms and has_other_forms of a suffix or an infix.
void look_up_part(const index_view& view, query_node& part);

/// As find_phrase(), for any node of type `phrase`.
std::vector<found_match> find_phrase(const index_view& view, const query_node& phrase,
                                     const field_choice& fields);

} // namespace troupe::search
