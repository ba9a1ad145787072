#pragma once

// What is valid, but was probably meant otherwise. No warning depends on values that the caller may not read.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// They count if all engines of a search have them. Precondition: there is a text index.
std::vector<std::string> request_warnings(const search_plan& p);
/// They name the collection, and count if one engine of a search has them.
std::vector<std::string> collection_warnings(const search_plan& p, bool found_nothing);
/// For the status of a collection: the settings that do not work on these values.
std::vector<std::string> setting_warnings(const engine_indexes& index, const key_ranges* readable);

} // namespace troupe::search
