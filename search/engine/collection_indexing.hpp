#pragma once

// Which settings of a collection decide what its engine indexes, and so need a new engine when they change.

#include "command/collection_table.hpp"
#include "search/engine/engine.hpp"

namespace troupe::search {

/// Returns the settings of a collection's engine: those of the node, overridden by the collection's `own`.
/// The vector settings stay those of the cluster's model, even if the collection has a model of its own. The
/// engine has no key of synonyms. On a node without text search it still gets a text index, if the collection
/// has vectors and also has a rule, a boost or a tie-break.
engine_settings engine_settings_for(const collection_settings& own, const engine_settings& node);
/// Returns whether both collections index their values in the same way, so that one engine fits both. The
/// settings that it ignores take effect without a rebuild, as long as is_enough_for() holds.
bool indexed_alike(const collection& a, const collection& b);
/// Returns whether the engine has indexed what the collection's search settings need: the same infix fields
/// and, on a node without text search, the right kind of text index for rules, boosts and tie-break.
bool is_enough_for(const collection_settings& own, const engine& built, const engine_settings& node);

} // namespace troupe::search
