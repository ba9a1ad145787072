#pragma once

// What is valid, but was probably meant otherwise. No warning depends on values that the caller may not read.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// They count if all engines of a search have them. Precondition: there is a text index.
std::vector<std::string> request_warnings(const search_plan& p);
/// Returns those of them that show the filter to be wrong whichever values there are: it names an unknown
/// field, has the syntax of another language, or takes years for Unix times.
std::vector<std::string> filter_mistakes(const search_plan& p);
/// Says what was probably meant by a string that no value has. It is empty without a sign of another
/// language.
std::string_view advice_for_string(std::string_view text);
/// Warns of comparisons that are spelt otherwise than the values of all engines of a search.
std::vector<std::string> comparison_warnings(std::span<const search_plan> plans, bool found_nothing);
/// Warns where partial matches are sorted with the others, and where only a filter finds what was typed.
std::vector<std::string> query_warnings(std::span<const search_plan> plans, bool found_nothing);
/// They name the collection, and count if one engine of a search has them.
std::vector<std::string> collection_warnings(const search_plan& p, bool found_nothing);
/// For the status of a collection: the settings that do not work on these values.
std::vector<std::string> setting_warnings(const engine_indexes& index, const key_ranges* readable);

} // namespace troupe::search
