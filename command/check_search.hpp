#pragma once

// Checks a search request against the limits, without an index.

#include "command/search.hpp"

#include <optional>

namespace troupe {

/// Empty when the request is within the limits of command/limits.hpp and its members fit each other.
/// Otherwise the answer to it: search_outcome::bad_request with part, detail and, where a place can be named,
/// the bytes at fault. Of a request with a cursor only cursor and limit are checked. search::engine::search
/// checks the syntax of query and filter and the dimension of the vector.
std::optional<search_result> check_search(const search_request& r);
/// Likewise, for what one of several searches must not have.
std::optional<search_result> check_no_cursor(const search_request& r);

bool is_blank_or_star(std::string_view query);
/// Whether the query stands for all values: it is *, or blank beside a filter, facets, an order, a prefix, a
/// collection or `distinct`.
bool asks_for_all(const search_request& r);
/// Whether there is no vector either. Such a search is answered in text mode, whatever mode it names.
bool browses(const search_request& r);

/// These words follow "filter: " in the warning about a comparison that is spelt otherwise than the values.
inline constexpr std::string_view unmatched_comparison = "no value matches ";

/// Returns whether the place of a hit depends on that value alone. A page can then be found anew, behind the
/// last hit of the page before it.
bool is_resumable(const search_request& request);
inline constexpr std::string_view resumable_needs =
    "pages need a search without words, or a text search that is sorted by fields, and no distinct";

} // namespace troupe
