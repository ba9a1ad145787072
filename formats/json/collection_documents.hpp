#pragma once

// Collections as JSON, for the HTTP interface and the command line. No document ends with a line feed.

#include "command/collection.hpp"
#include "command/outcome.hpp"
#include "formats/json/json.hpp"

namespace troupe::net {

/// Reads the body of PUT /v1/collections/{name}, and checks it. It may be a collection_document(), whose
/// members about the index are ignored. errc::invalid_argument.
result<collection_change> read_collection(json_node& body, const std::string& name);
/// Reads only its member `rules`, and does not check the limits.
result<void> read_rules(json_node& list, std::vector<query_rule>& into);

std::string collection_document(const collection_status& status);
std::string collections_document(const collection_listing& listing);
std::string collection_changed_document(const command_result& result);

} // namespace troupe::net
