#pragma once

// Which settings of a collection decide what its engine indexes, and so need a new engine when they change.

#include "command/collection_table.hpp"
#include "search/engine/engine.hpp"

namespace troupe::search {

/// Returns the settings of a collection's engine, with the vectors of the cluster's model.
engine_settings engine_settings_for(const collection_settings& own, const engine_settings& node);
/// Whether one engine fits both. Their other settings concern searches, and take effect at once.
bool indexed_alike(const collection& a, const collection& b);
/// Whether an engine has indexed all that the settings for searches need.
bool is_enough_for(const collection_settings& own, const engine& built, const engine_settings& node);

} // namespace troupe::search
