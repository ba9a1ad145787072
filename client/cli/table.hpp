#pragma once

// Human-readable tables of the cluster status and of search results.

#include "command/request.hpp"
#include "formats/json/vectors.hpp"

#include <cstdint>
#include <string>

namespace troupe::client {

/// "64.0 MiB"
std::string size_of(std::uint64_t bytes);

std::string status_table(const cluster_status& status);
std::string snapshot_text(const snapshot_result& done);
/// The version of each member, and which members keep the feature level from rising.
std::string upgrade_table(const cluster_status& status);
/// The members of the cluster, and the nodes that wait to join.
std::string member_table(const cluster_status& status);

/// Score, key and one line of the value for each hit, then a summary of the result. `bold`: highlights
/// matches with terminal control sequences. Control characters in keys and values are replaced, so the output
/// contains no others.
std::string search_table(const search_result& found, bool bold, net::vector_format format = {});

} // namespace troupe::client
