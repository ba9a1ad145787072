#pragma once

// Brings the collections of a backup into a running cluster, before its keys.

#include "client/cli/loader.hpp"
#include "command/collection_table.hpp"

namespace troupe::client {

/// Returns those that the caller may see.
result<collection_table> collections_of(client& cluster);

/// Creates or changes the collections that the restored keys concern, and returns their names. A setting of
/// the cluster that keeps texts from an index or a model stays. It reports each setting that it changes or
/// keeps. `before_writing` gets the collections that the cluster is to have, and can still refuse.
result<std::vector<std::string>>
restore_collections(const load_arguments& o, client& to, const collection_table& backup,
                    const collection_table& present,
                    const std::function<result<void>(const collection_table&)>& before_writing);

} // namespace troupe::client
