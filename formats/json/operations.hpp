#pragma once

// The operations of a transaction as JSON, and their results. A new operation needs a row in
// `operation_forms` and an overload of add_result_of(), both in operations.cpp.

#include "command/outcome.hpp"
#include "formats/json/json.hpp"
#include "formats/json/options.hpp"
#include "formats/json/writer.hpp"

#include <string>
#include <vector>

namespace troupe::net {

result<std::string> read_key(json_node* node, const std::string& where);
/// Reads {"key", "value", "media_type"?, "vector"?, "further_vectors"?, "ttl"? or "lease"?}, an item of a
/// bulk or a put of a transaction. With a media type, JSON and text can be given as base64.
result<void> read_put(json_node& node, const std::string& where, const json_options& options,
                      std::vector<operation>& into);
/// Reads {"key", "by"?, "ttl"? or "lease"?}.
result<increment_operation> read_increment(json_node& node, const std::string& where);
/// Reads {"key", "ttl"? or "lease"?}.
result<touch_operation> read_touch(json_node& node, const std::string& where);
/// Reads an object with one operation, like {"put":{...}}.
result<void> read_operation(json_node& node, const std::string& where, const json_options& options,
                            std::vector<operation>& into);

/// Adds the member "results". Leaves out stored embeddings: the node or read_put()
/// added them, so they match no operation of the client. `asked`: as for txn_document().
void add_results(json_writer& out, bool succeeded, const std::vector<operation_result>& results,
                 const transaction* asked);

} // namespace troupe::net
