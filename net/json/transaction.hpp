#pragma once

// Transactions and bulks as JSON.

#include "command/transaction.hpp"
#include "net/json/json.hpp"
#include "net/json/options.hpp"

#include <cstddef>

namespace troupe::net {

/// Reads {"compare"?, "success"?, "failure"?}.
result<transaction> read_txn(json_node& root, const json_options& options);
/// Reads {"items"?, "delete"?}.
result<transaction> read_bulk(json_node& root, const json_options& options);
/// The puts and deletes of a bulk.
std::size_t count_items(const transaction& bulk);

} // namespace troupe::net
